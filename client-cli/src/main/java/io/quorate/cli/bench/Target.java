package io.quorate.cli.bench;

/** A store under test, to which {@link ClosedLoop} sends its requests. */
public interface Target {

    /**
     * Issues one request. It ends in exactly one call of {@code done}, possibly before this method
     * returns. All these calls come from one thread.
     *
     * @param n a number that picks the key: equal numbers, equal keys
     */
    void issue(long n, Completion done);

    /** Runs a task on the thread that calls the {@link Completion}s. */
    void execute(Runnable task);

    /** Receives the outcome of a request. */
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
