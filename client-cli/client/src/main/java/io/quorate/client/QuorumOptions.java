package io.quorate.client;

import java.util.OptionalInt;

/**
 * The options of calls to a quorum keyspace, for {@link RequestOptions#withQuorum}.
 *
 * @param r how many replicas must answer a read, from 1 to the replica count; empty: the keyspace's
 *     default. It also applies to the read that precedes a delete without a context
 * @param w how many replicas must have a write on disk before it is done; empty: the keyspace's
 *     default
 * @param isSloppy whether hints on members that are not replicas count toward W
 * @param repairsInBackground whether a majority read returns before its read repair is done. A
 *     later read may then miss a value that this one returned
 */
public record QuorumOptions(
        OptionalInt r, OptionalInt w, boolean isSloppy, boolean repairsInBackground) {

    /** The keyspace's own R and W. */
    public static final QuorumOptions DEFAULT =
            new QuorumOptions(OptionalInt.empty(), OptionalInt.empty(), false, false);

    /** Options with the given read quorum R and write quorum W. */
    public static QuorumOptions of(int r, int w) {
        return new QuorumOptions(OptionalInt.of(r), OptionalInt.of(w), false, false);
    }

    /** A copy with the read quorum R. */
    public QuorumOptions withR(int replicas) {
        return new QuorumOptions(OptionalInt.of(replicas), w, isSloppy, repairsInBackground);
    }

    /** A copy with the write quorum W. */
    public QuorumOptions withW(int replicas) {
        return new QuorumOptions(r, OptionalInt.of(replicas), isSloppy, repairsInBackground);
    }

    /** A copy with a sloppy quorum: hints count toward W. */
    public QuorumOptions sloppy() {
        return new QuorumOptions(r, w, true, repairsInBackground);
    }

    /** A copy in which a read returns before its read repair is done. */
    public QuorumOptions withBackgroundRepair() {
        return new QuorumOptions(r, w, isSloppy, true);
    }
}
