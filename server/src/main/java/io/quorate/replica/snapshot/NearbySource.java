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
     * How many offer intervals a member waits per position in its site's member order, so that
     * members accept a remote snapshot one by one.
     */
    private static final int OFFERS_PER_RANK = 4;

    /**
     * The base wait for a member of the same site to prepare a snapshot, as a multiple of the
     * timeout for a silent sender. Time per byte is added.
     */
    private static final int PREPARING_SILENCES = 3;

    /** The assumed worst-case rate at which a neighbor reads and hashes a snapshot. */
    private static final long PREPARING_BYTES_PER_SECOND_MIN = 8 << 20;

    private final SnapshotLimits limits;
    private long sinceNanos;
    private OptionalLong offeredNanos = OptionalLong.empty();
    private OptionalLong preparingNanos = OptionalLong.empty();

    /** The log index of the last offer that was not deferred. */
    private long admittedIndex = -1;

    public NearbySource(SnapshotLimits limits) {
        this.limits = limits;
    }

    /**
     * Records that a member of this site is preparing a snapshot, which extends the wait for it.
     * Once a wait has timed out, this is ignored until this node commits beyond the snapshot
     * offered by the other site. Otherwise a stuck member could delay every snapshot until the
     * leader has dropped the log that follows it.
     */
    public void preparing(long nowNanos, long commitIndex) {
        if (commitIndex > admittedIndex) preparingNanos = OptionalLong.of(nowNanos);
    }

    /**
     * Whether an offer from another site has to wait.
     *
     * @param rank this member's position among the neighbours, from 0
     * @param isOnItsWay whether a neighbour is catching up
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
