package io.quorate.replica.snapshot;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.OptionalLong;

/**
 * Ensures that a snapshot crosses the link between two sites only once. A member that is offered a
 * snapshot from another site first asks the members of its own site, and waits while one of them
 * prepares a snapshot. If none has a recent enough state, the site's first member accepts the
 * remote offer, and the others wait for that member.
 */
public final class NearbySource {

    /**
     * Staggers a site's members, so that they do not all fetch a snapshot from another site at
     * once. The site's first member waits this many intervals between snapshot offers before it
     * accepts such an offer. The second member waits twice as long, and so on.
     */
    private static final int OFFERS_PER_RANK = 4;

    /**
     * How long to wait for a member of the same site to prepare a snapshot, as a multiple of {@link
     * SnapshotLimits#silenceNanos}. The wait also grows with the snapshot's size.
     */
    private static final int PREPARING_SILENCES = 3;

    /** The lowest assumed rate at which a peer in this site reads and hashes a snapshot. */
    private static final long PREPARING_BYTES_PER_SECOND_MIN = 8 << 20;

    private final SnapshotLimits limits;
    private long sinceNanos;
    private OptionalLong offeredNanos = OptionalLong.empty();
    private OptionalLong preparingNanos = OptionalLong.empty();

    /** The log index of the last snapshot from another site whose offer waited its full time. */
    private long admittedIndex = -1;

    public NearbySource(SnapshotLimits limits) {
        this.limits = limits;
    }

    /**
     * Records that a member of this site is preparing a snapshot for this node. This node then
     * defers snapshot offers from other sites for longer.
     *
     * <p>Once such an offer has waited its full time, calls are ignored until this node's commit
     * index passes the offered snapshot. Otherwise a stuck member could delay every offer so long
     * that the leader no longer has the log entries that follow the offered snapshot.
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
