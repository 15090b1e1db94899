package io.quorate.client;

import java.util.OptionalInt;

/**
 * The options of calls to a quorum keyspace, for {@link RequestOptions#withQuorum}.
 *
 * @param r how many replicas answer a read, 1 to the copies; empty: as the keyspace says. It also
 *     holds for the read of a delete without a context
 * @param w how many replicas have a write on their disks before it is done; empty likewise
 * @param isSloppy whether hints on members that are no replicas count toward W
 * @param repairsInBackground whether a read of a majority answers before it has repaired the
 *     replicas. A later read may then miss what it showed
 */
public record QuorumOptions(
        OptionalInt r, OptionalInt w, boolean isSloppy, boolean repairsInBackground) {

    /** The keyspace's own R and W. */
    public static final QuorumOptions DEFAULT =
            new QuorumOptions(OptionalInt.empty(), OptionalInt.empty(), false, false);

    /** These R and W. */
    public static QuorumOptions of(int r, int w) {
        return new QuorumOptions(OptionalInt.of(r), OptionalInt.of(w), false, false);
    }

    /** The same with this R. */
    public QuorumOptions withR(int replicas) {
        return new QuorumOptions(OptionalInt.of(replicas), w, isSloppy, repairsInBackground);
    }

    /** The same with this W. */
    public QuorumOptions withW(int replicas) {
        return new QuorumOptions(r, OptionalInt.of(replicas), isSloppy, repairsInBackground);
    }

    /** The same, and hints count toward W. */
    public QuorumOptions sloppy() {
        return new QuorumOptions(r, w, true, repairsInBackground);
    }

    /** The same, and a read answers before it has repaired the replicas. */
    public QuorumOptions withBackgroundRepair() {
        return new QuorumOptions(r, w, isSloppy, true);
    }
}
