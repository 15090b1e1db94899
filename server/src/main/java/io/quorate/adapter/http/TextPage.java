package io.quorate.adapter.http;

/** A text page that is rendered for each request, on the HTTP server's thread. */
public interface TextPage {

    /** The whole text. */
    String text();
}
