package io.quorate.client.internal.call;

/** Work for the event loop, which begins when the loop runs this task. */
public interface LoopTask extends Runnable {

    /** Ends the work early. The caller still gets its outcome. Runs on the event loop. */
    void cancel();
}
