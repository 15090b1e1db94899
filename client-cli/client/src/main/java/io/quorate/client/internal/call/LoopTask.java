package io.quorate.client.internal.call;

/** Work for the event loop, which begins when the loop runs this task. */
public interface LoopTask extends Runnable {

    ClientContext core();

    /** Ends the work early. The caller still gets its outcome. Runs on the event loop. */
    void cancel();

    /** Begins the work. May be called from any thread. */
    default void begin() {
        core().loop.execute(this);
    }

    /** As {@link #cancel}, but may be called from any thread. */
    default void cancelFromOutside() {
        if (!core().isClosed()) core().loop.execute(this::cancel);
    }
}
