package io.quorate.cli.bench;

/** A store under test, to which {@link ClosedLoop} sends its requests. */
public interface Target {

    /**
     * Issues one request; equal numbers {@code n} pick equal keys. It ends in exactly one call of
     * {@code done}, possibly before this method returns. All these calls come from one thread.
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
