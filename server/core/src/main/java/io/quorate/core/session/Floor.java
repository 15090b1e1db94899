package io.quorate.core.session;

/**
 * A position in the history of a cluster's state: the epoch and the revision. A session's read
 * names the position that it requires, and a replica knows the one that it has reached. All keys
 * share one revision counter, so every session guarantee is a comparison of two positions.
 *
 * @param epoch a number that rises at each restore or disaster failover. Revisions of different
 *     epochs are unrelated
 * @param revision the state's revision within that epoch
 */
public record Floor(long epoch, long revision) implements Comparable<Floor> {

    /** Orders by epoch first, then by revision. */
    @Override
    public int compareTo(Floor other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(revision, other.revision);
    }

    /**
     * Whether this position has the same epoch as {@code demanded}, and at least its revision. The
     * epoch rises at each restore or disaster failover.
     */
    public boolean hasReached(Floor demanded) {
        return epoch == demanded.epoch && revision >= demanded.revision;
    }

    /**
     * Whether this position is in a later epoch than the other, as after a restore. The history
     * that the other position refers to is then gone.
     */
    public boolean isOfLaterEpochThan(Floor other) {
        return epoch > other.epoch;
    }

    /** The text for messages, such as "revision 7 of epoch 2". Epoch 0 is left out. */
    @Override
    public String toString() {
        return "revision " + revision + (epoch == 0 ? "" : " of epoch " + epoch);
    }
}
