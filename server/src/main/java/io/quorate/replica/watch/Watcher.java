package io.quorate.replica.watch;

import io.quorate.core.state.ChangeId;
import io.quorate.core.state.Interest;

/** The hub's record of one watch: its filter and its position. */
final class Watcher {

    /** What the watch waits for. */
    enum Waits {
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
    private static final int BYTES_A_PLACE = 2 << 10;

    final long id;
    final Interest interest;
    final long progressNanos;
    final WatchSink sink;

    /** The keyspace of its keys. */
    final int keyspace;

    /** The first change that the watch has neither got nor skipped, if there is one. */
    ChangeId next;

    Waits waits = Waits.FOR_ITS_TURN;

    /** Whether the watch should get a message in its turn, even if only to report its position. */
    boolean isOwedMark = true;

    /** When the watch should get a progress notification if there is no other message before. */
    long markDueNanos;

    /** When {@link ProgressMarks} checks the watch again. */
    long markCheckNanos;

    Watcher(long id, Interest interest, long progressNanos, WatchSink sink) {
        this.id = id;
        this.interest = interest;
        this.keyspace = interest.span().keyspace();
        this.progressNanos = progressNanos;
        this.sink = sink;
    }

    /** How many times it counts against the node's limit of watches. */
    int places() {
        return 1 + (interest.span().from().size() + interest.span().to().size()) / BYTES_A_PLACE;
    }
}
