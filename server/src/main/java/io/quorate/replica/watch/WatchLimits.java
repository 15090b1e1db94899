package io.quorate.replica.watch;

/**
 * Limits on the resources that watches use.
 *
 * @param watchesMax watches at once, on one node
 * @param recentBytes the size of all buffers of recent changes on one node, in bytes. A watch that
 *     is further behind reads from the store
 * @param responseBytes the most bytes of events in one message, which has at least one event. A
 *     client that never reads costs this much and what its stream buffers
 * @param rowsMax the most changes to examine for one message, whether or not the watch wants them
 * @param batchesPerTurn the most messages that one turn sends before other work gets the loop
 * @param bytesPerTurn the most bytes of events that one turn sends
 * @param readsMax the most pages to read from the store at the same time
 * @param leaderlessNanos how long a node without a leader keeps its watches. Behind a partition
 *     they would deliver nothing, and only look idle
 */
public record WatchLimits(
        int watchesMax,
        int recentBytes,
        int responseBytes,
        int rowsMax,
        int batchesPerTurn,
        int bytesPerTurn,
        int readsMax,
        long leaderlessNanos) {

    /** Up to 20,000 watches, and a few milliseconds of work on them per event loop iteration. */
    public static WatchLimits defaults() {
        return new WatchLimits(20_000, 16 << 20, 32 << 10, 1_024, 64, 256 << 10, 1, 5_000_000_000L);
    }
}
