package io.quorate.core.causal;

/**
 * The N, R, W and conflict resolution of a quorum keyspace, as its creator chose them.
 *
 * @param copies the number of replicas, N
 * @param r how many replicas answer a read that names no number
 * @param w how many replicas fsync a write that names no number
 */
public record RingSettings(int copies, int r, int w, Conflict conflict) {

    /** The most replicas. With more, one value from each would not fit into a message. */
    public static final int COPIES_MAX = 5;

    /** What a read shows of concurrent writes. */
    public enum Conflict {
        SIBLINGS,
        LAST_WRITER_WINS
    }

    /**
     * @throws IllegalArgumentException with a message for users, if a number is out of range
     */
    public RingSettings {
        requireUpTo("copies", copies, COPIES_MAX);
        requireUpTo("r", r, copies);
        requireUpTo("w", w, copies);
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
