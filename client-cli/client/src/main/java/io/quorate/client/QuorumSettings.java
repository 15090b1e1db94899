package io.quorate.client;

import java.util.OptionalInt;

/**
 * The settings of a new quorum keyspace. {@link RingAlteration} changes the numbers later.
 *
 * @param copies the number of replicas, 1 to 5; empty: 3, or all voting members if they are fewer
 * @param r the default read quorum; empty: a majority
 * @param w the default write quorum; empty: a majority
 */
public record QuorumSettings(OptionalInt copies, OptionalInt r, OptionalInt w, Conflict conflict) {

    /** Three replicas, majority quorums, and concurrent writes kept as siblings. */
    public static final QuorumSettings DEFAULT =
            new QuorumSettings(
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    Conflict.SIBLINGS);

    /** How concurrent writes to one key are resolved. */
    public enum Conflict {
        /** All concurrent values are kept, and a read returns them all. */
        SIBLINGS,
        /** The write with the latest timestamp wins. The others are lost, although acknowledged. */
        LAST_WRITER_WINS,
        /** Each key is a counter, and all increments add up. See {@link Kv#increment}. */
        COUNTER,
        /** Each key is a set. An add wins over a concurrent remove. See {@link Kv#addElement}. */
        SET
    }

    /** Settings with the given replica count, R and W, which keep concurrent writes as siblings. */
    public static QuorumSettings of(int copies, int r, int w) {
        return new QuorumSettings(
                OptionalInt.of(copies), OptionalInt.of(r), OptionalInt.of(w), Conflict.SIBLINGS);
    }

    /** A copy with this number of replicas. */
    public QuorumSettings withCopies(int replicas) {
        return new QuorumSettings(OptionalInt.of(replicas), r, w, conflict);
    }

    /** A copy with the default read quorum R. */
    public QuorumSettings withR(int replicas) {
        return new QuorumSettings(copies, OptionalInt.of(replicas), w, conflict);
    }

    /** A copy with the default write quorum W. */
    public QuorumSettings withW(int replicas) {
        return new QuorumSettings(copies, r, OptionalInt.of(replicas), conflict);
    }

    /** A copy with another rule for conflicts. */
    public QuorumSettings with(Conflict rule) {
        return new QuorumSettings(copies, r, w, rule);
    }
}
