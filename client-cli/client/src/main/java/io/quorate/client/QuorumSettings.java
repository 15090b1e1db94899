package io.quorate.client;

import java.util.OptionalInt;

/**
 * What the creator of a quorum keyspace chooses. {@link RingAlteration} changes the numbers later.
 *
 * @param copies the number of replicas, 1 to 5; empty: 3, or all voting members if they are fewer
 * @param r how many replicas answer a read that names no number; empty: a majority
 * @param w how many replicas store a write that names no number; empty: a majority
 */
public record QuorumSettings(OptionalInt copies, OptionalInt r, OptionalInt w, Conflict conflict) {

    /** Three copies, majorities, and siblings. */
    public static final QuorumSettings DEFAULT =
            new QuorumSettings(
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    Conflict.SIBLINGS);

    /** What a read shows of writes that did not know of each other. */
    public enum Conflict {
        /** All their values. */
        SIBLINGS,
        /** The one with the latest time. The others are lost, although they were acknowledged. */
        LAST_WRITER_WINS,
        /** Each key is a counter, and all increments add up. See {@link Kv#increment}. */
        COUNTER,
        /** Each key is a set. An addition wins over a removal. See {@link Kv#addElement}. */
        SET
    }

    /** These numbers, and siblings. */
    public static QuorumSettings of(int copies, int r, int w) {
        return new QuorumSettings(
                OptionalInt.of(copies), OptionalInt.of(r), OptionalInt.of(w), Conflict.SIBLINGS);
    }

    /** The same with this number of replicas. */
    public QuorumSettings withCopies(int replicas) {
        return new QuorumSettings(OptionalInt.of(replicas), r, w, conflict);
    }

    /** The same with this R. */
    public QuorumSettings withR(int replicas) {
        return new QuorumSettings(copies, OptionalInt.of(replicas), w, conflict);
    }

    /** The same with this W. */
    public QuorumSettings withW(int replicas) {
        return new QuorumSettings(copies, r, OptionalInt.of(replicas), conflict);
    }

    /** The same with another rule for conflicts. */
    public QuorumSettings with(Conflict rule) {
        return new QuorumSettings(copies, r, w, rule);
    }
}
