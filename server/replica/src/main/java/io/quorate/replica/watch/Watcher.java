package io.quorate.replica.watch;

import io.quorate.core.access.Access;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;

/** The server's record of one watch: which changes it wants, and the next one it needs. */
final class Watcher {

    enum WaitState {
        /** The watch is up to date, and waits for a new change. */
        FOR_CHANGES,
        /** The watch waits in the queue to be sent its next events or a progress notification. */
        FOR_ITS_TURN,
        /** The watch waits until its sink can accept more. */
        FOR_ITS_SINK,
        /** The watch has fallen behind the buffer, and is queued to read from the store. */
        FOR_A_READ,
        /** The watch waits for a page that is being read from the store. */
        FOR_A_PAGE,
        /** The watch has ended. */
        FOR_NOTHING
    }

    /**
     * A watch with long keys counts as several watches toward the node's limit. The extra count is
     * the size of its start and end keys, divided by this many bytes.
     */
    private static final int BYTES_PER_WEIGHT = 2 << 10;

    final long id;
    final WatchSelector filter;
    final long progressNanos;
    final WatchSink sink;

    /** The id of the watched keyspace. */
    final int keyspace;

    /** The position of the next change to examine for this watch; that change may not exist yet. */
    ChangeId next;

    WaitState waits = WaitState.FOR_ITS_TURN;

    /** Whether the watch's user is still authorized. */
    Access access = Access.ALLOWED;

    /** The last revision to deliver. Unlimited until the user loses read permission on the keys. */
    long lastRevision = Long.MAX_VALUE;

    /** Whether the watch must be sent a message, even an empty one that only reports progress. */
    boolean needsProgress = true;

    /** When a progress notification is due, unless the watch gets another message first. */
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

    /** This watch's cost against the node's watch limit: 1, or more if its keys are long. */
    int weight() {
        return 1 + (filter.span().from().size() + filter.span().to().size()) / BYTES_PER_WEIGHT;
    }
}
