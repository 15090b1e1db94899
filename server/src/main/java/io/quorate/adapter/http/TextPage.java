package io.quorate.adapter.http;

/** A text that is made for each request, on the thread that serves them all. */
public interface TextPage {

    /** The whole text. */
    String text();
}
