package io.quorate.replica.watch;

/**
 * Limits on the resources that watches use.
 *
 * @param watchesMax the most open watches on one node
 * @param recentBytes the size of all buffers of recent changes on one node, in bytes. A watch that
 *     is further behind reads from the store
 * @param responseBytes the most bytes of events in one message, though one event is always allowed.
 *     A client that never reads holds this much memory, plus its stream's buffer
 * @param rowsMax the most changes to examine for one message, whether or not the watch wants them
 * @param batchesPerTurn the most messages to send in one event loop iteration
 * @param bytesPerTurn the most bytes of events to send in one event loop iteration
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
