package io.quorate.replica.watch;

import io.quorate.core.access.Access;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;

/** The hub's record of one watch: its filter and its position. */
final class Watcher {

    /** What the watch waits for. */
    enum WaitState {
        /** For a change. It has got everything that there is. */
        FOR_CHANGES,
        /** For its turn to get the next events or a progress notification. */
        FOR_ITS_TURN,
        /** For its sink to accept more. */
        FOR_ITS_SINK,
        /** For its turn to read changes from the store that the buffer does not have any more. */
        FOR_A_READ,
        /** For a page that is being read. */
        FOR_A_PAGE,
        /** For nothing, because it has ended. */
        FOR_NOTHING
    }

    /** A watch counts once more against the limit for this many bytes of its bounds. */
    private static final int BYTES_PER_WEIGHT = 2 << 10;

    final long id;
    final WatchSelector filter;
    final long progressNanos;
    final WatchSink sink;

    /** The keyspace of its keys. */
    final int keyspace;

    /** The first change that the watch has neither got nor skipped, if there is one. */
    ChangeId next;

    WaitState waits = WaitState.FOR_ITS_TURN;

    /** Whether its user may still watch. */
    Access access = Access.ALLOWED;

    /** The last revision before its user lost the right. */
    long lastRevision = Long.MAX_VALUE;

    /** Whether the watch should get a message in its turn, even if only to report its position. */
    boolean needsProgress = true;

    /** When the watch should get a progress notification if there is no other message before. */
    long progressDueNanos;

    /** When {@link ProgressNotifier} checks the watch again. */
    long progressCheckNanos;

    Watcher(long id, WatchSelector filter, long progressNanos, WatchSink sink) {
        this.id = id;
        this.filter = filter;
        this.keyspace = filter.span().keyspace();
        this.progressNanos = progressNanos;
        this.sink = sink;
    }

    /** How many times it counts against the node's limit of watches. */
    int weight() {
        return 1 + (filter.span().from().size() + filter.span().to().size()) / BYTES_PER_WEIGHT;
    }
}
