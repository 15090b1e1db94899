package io.quorate.replica.snapshot;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.OptionalLong;

/**
 * Lets a snapshot cross the link between two sites only once. A member that gets an offer from
 * another site first asks its neighbors (the members of its own site), and waits while one of them
 * prepares a snapshot. If none has a recent enough state, the first member of the site accepts the
 * offer, and the others wait for it.
 */
public final class NearbySource {

    /**
     * Staggers a site's members, so that they do not all fetch a snapshot from another site at
     * once. The first member accepts after the sender has repeated its offer this many times. The
     * second member waits twice as long, and so on.
     */
    private static final int OFFERS_PER_RANK = 4;

    /**
     * How long to wait for a member of the same site to prepare a snapshot, as a multiple of {@link
     * SnapshotLimits#silenceNanos}. The wait also grows with the snapshot's size.
     */
    private static final int PREPARING_SILENCES = 3;

    /** The assumed worst-case rate at which a member of this site reads and hashes a snapshot. */
    private static final long PREPARING_BYTES_PER_SECOND_MIN = 8 << 20;

    private final SnapshotLimits limits;
    private long sinceNanos;
    private OptionalLong offeredNanos = OptionalLong.empty();
    private OptionalLong preparingNanos = OptionalLong.empty();

    /** The log index of the last snapshot from another site that this node stopped deferring. */
    private long admittedIndex = -1;

    public NearbySource(SnapshotLimits limits) {
        this.limits = limits;
    }

    /**
     * Records that a member of this site is preparing a snapshot for this node. This node then
     * makes snapshot offers from other sites wait longer. If such a wait has timed out, this method
     * does nothing until the node has caught up past the offered snapshot. Otherwise a stuck member
     * could delay every offer for so long that the leader trims the log entries after the offered
     * snapshot.
     */
    public void preparing(long nowNanos, long commitIndex) {
        if (commitIndex > admittedIndex) preparingNanos = OptionalLong.of(nowNanos);
    }

    /**
     * Whether a snapshot offer from another site has to wait, because a member of this site may
     * supply the snapshot instead.
     *
     * @param rank this member's position among the members of its site, from 0
     * @param isOnItsWay whether another member of this site is catching up, and so may soon be able
     *     to supply the snapshot
     */
    public boolean defers(long nowNanos, Manifest offered, int rank, boolean isOnItsWay) {
        if (isOnItsWay || !isRecent(nowNanos, offeredNanos)) sinceNanos = nowNanos;
        offeredNanos = OptionalLong.of(nowNanos);
        long waitNanos = (rank + 1L) * OFFERS_PER_RANK * limits.offerNanos();
        if (isRecent(nowNanos, preparingNanos)) {
            long seconds = offered.bytes() / PREPARING_BYTES_PER_SECOND_MIN;
            waitNanos += PREPARING_SILENCES * limits.silenceNanos() + SECONDS.toNanos(seconds);
        }
        if (nowNanos - sinceNanos < waitNanos) return true;
        admittedIndex = offered.applied().index();
        return false;
    }

    private boolean isRecent(long nowNanos, OptionalLong nanos) {
        return nanos.isPresent() && nowNanos - nanos.getAsLong() <= limits.silenceNanos();
    }
}
