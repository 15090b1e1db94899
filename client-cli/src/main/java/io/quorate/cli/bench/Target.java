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
         * Reports that the request failed, or that its outcome is unknown.
         *
         * @param kind the error category under which the failure is counted; there are only a few
         */
        void failed(String kind);
    }
}
