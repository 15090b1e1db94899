package io.quorate.client.internal.call;

/** Work for the event loop, which begins when the loop runs this task. */
public interface LoopTask extends Runnable {

    /** Begins the work. May be called from any thread. */
    void begin();

    /** Ends the work early. The caller still gets its outcome. May be called from any thread. */
    void cancelFromOutside();
}
