package io.quorate.replica.history;

/** The retention policy: how much history to keep. The leader gradually compacts what exceeds this. */
public sealed interface HistoryKeep {

    /** Keep everything until an operator or a client asks for a compaction. */
    record Forever() implements HistoryKeep {}

    /**
     * Keep this many revisions before the newest one.
     *
     * @param revisions at least 1
     */
    record Newest(long revisions) implements HistoryKeep {}

    /**
     * Keep history that is younger than this.
     *
     * @param nanos in log time; at least {@link #NANOS_MIN}
     */
    record Younger(long nanos) implements HistoryKeep {

        /** The shortest time: a few times the interval between two checks. */
        public static final long NANOS_MIN = 1_000_000_000L;
    }
}
