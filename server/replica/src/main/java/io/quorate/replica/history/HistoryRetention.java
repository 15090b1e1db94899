package io.quorate.replica.history;

/** How much key history to keep. The leader gradually compacts everything older. */
public sealed interface HistoryRetention {

    /** Keep everything until an operator or a client asks for a compaction. */
    record Forever() implements HistoryRetention {}

    /** Keep this many revisions (at least 1) before the newest one. */
    record ByRevisions(long revisions) implements HistoryRetention {}

    /**
     * Keep history younger than this. Age is measured by the replicated clock, which stops while
     * there is no leader.
     */
    record ByAge(long nanos) implements HistoryRetention {}
}
