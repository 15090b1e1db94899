package io.quorate.core.causal;

/**
 * The N, R, W and conflict resolution of a quorum keyspace. {@code copies} is N. By default, {@code
 * r} replicas must respond to a read, and {@code w} must fsync a write.
 */
public record RingSettings(int copies, int r, int w, Conflict conflict) {

    /**
     * The largest replication factor N. Each replica may add a concurrent value to a key. With more
     * replicas, those values together might not fit in one message.
     */
    public static final int COPIES_MAX = 5;

    /**
     * The limit on the total bytes of a key's concurrent values. Each replica may write only an
     * equal share of the limit, so that the values of all replicas together still fit one message.
     */
    public static final int SIBLING_BYTES_MAX = 6 << 20;

    /** The largest N while replicas are being replaced, when old and new ones both count. */
    static final int COPIES_MAX_WHILE_ALTERED = 2 * COPIES_MAX;

    /** What a read shows of concurrent writes. */
    public enum Conflict {
        SIBLINGS,
        LAST_WRITER_WINS,
        /** A read returns the sum of the siblings. Since cluster version 7. */
        COUNTER,
        /** A read returns the distinct siblings as a set. Since cluster version 7. */
        SET;

        /** Whether keys are CRDTs (counters or sets), which accept updates but no puts. */
        public boolean isDataType() {
            return this == COUNTER || this == SET;
        }
    }

    /** Throws IllegalArgumentException, worded for users, if a number is out of range. */
    public RingSettings {
        requireUpTo("copies", copies, COPIES_MAX_WHILE_ALTERED);
        requireUpTo("r", r, copies);
        requireUpTo("w", w, copies);
    }

    /**
     * Settings that a user asks for. Throws an {@link IllegalArgumentException} with a message for
     * users if a number is out of range.
     */
    public static RingSettings requested(int copies, int r, int w, Conflict conflict) {
        requireUpTo("copies", copies, COPIES_MAX);
        return new RingSettings(copies, r, w, conflict);
    }

    RingSettings with(int otherCopies, int otherR, int otherW) {
        return new RingSettings(otherCopies, otherR, otherW, conflict);
    }

    /** Whether R of these settings and W of {@code writer} always overlap: R + W exceeds N. */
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
