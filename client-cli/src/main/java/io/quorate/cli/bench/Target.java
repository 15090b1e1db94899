package io.quorate.cli.bench;

/** A store under test, to which {@link ClosedLoop} sends its requests. */
public interface Target {

    /**
     * Issues one request. The same {@code n} always picks the same key. {@code done} is called
     * exactly once, possibly before this method returns, and always from the same thread.
     */
    void issue(long n, Completion done);

    /** Runs a task on the thread that calls the {@link Completion}s. */
    void execute(Runnable task);

    interface Completion {

        void succeeded();

        /**
         * The request failed, or its outcome is unknown.
         *
         * @param kind a word by which failures are counted; there are only a few
         */
        void failed(String kind);
    }
}
