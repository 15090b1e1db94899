package io.quorate.core.causal;

/**
 * The N, R, W and conflict resolution of a quorum keyspace.
 *
 * @param copies the number of replicas, N
 * @param r how many replicas answer a read that names no number
 * @param w how many replicas fsync a write that names no number
 */
public record RingSettings(int copies, int r, int w, Conflict conflict) {

    /** The most replicas. With more, one value from each would not fit into a message. */
    public static final int COPIES_MAX = 5;

    /** What the replicas share among them, so that their rows still fit a message when merged. */
    public static final int SIBLING_BYTES_MAX = 6 << 20;

    /** While its keys move, a ring has both its old and its new replicas. */
    static final int COPIES_MAX_WHILE_ALTERED = 2 * COPIES_MAX;

    /** What a read shows of concurrent writes. */
    public enum Conflict {
        SIBLINGS,
        LAST_WRITER_WINS,
        /** The sum of the siblings. From cluster version 7 on. */
        COUNTER,
        /** Each distinct sibling is an element. From cluster version 7 on. */
        SET;

        /** Whether its keys are convergent data types, which take updates and no puts. */
        public boolean isDataType() {
            return this == COUNTER || this == SET;
        }
    }

    /**
     * @throws IllegalArgumentException with a message for users, if a number is out of range
     */
    public RingSettings {
        requireUpTo("copies", copies, COPIES_MAX_WHILE_ALTERED);
        requireUpTo("r", r, copies);
        requireUpTo("w", w, copies);
    }

    /**
     * Settings that a user asks for.
     *
     * @throws IllegalArgumentException with a message for users, if a number is out of range
     */
    public static RingSettings requested(int copies, int r, int w, Conflict conflict) {
        requireUpTo("copies", copies, COPIES_MAX);
        return new RingSettings(copies, r, w, conflict);
    }

    RingSettings with(int otherCopies, int otherR, int otherW) {
        return new RingSettings(otherCopies, otherR, otherW, conflict);
    }

    /** Whether every read with this R meets every write with the W of some settings. */
    public boolean readsMeetWritesOf(RingSettings writer) {
        return r + writer.w > copies;
    }

    private static void requireUpTo(String name, int number, int max) {
        if (number >= 1 && number <= max) return;
        throw new IllegalArgumentException(name + " must be 1 to " + max + ", not " + number);
    }

    /** The default for R and W. */
    public static int majority(int copies) {
        return copies / 2 + 1;
    }
}
