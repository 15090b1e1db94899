package io.quorate.replica.snapshot;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Lets a snapshot cross between two sites only once. A member that is offered one from another site
 * asks its neighbours first, and waits while one of them prepares its own. If none has a state that
 * is new enough, the first of them takes the offer, and the others wait for it.
 */
public final class NearbySource {

    /** Each member waits for so many offers longer than the neighbour before it. */
    private static final int OFFERS_PER_RANK = 4;

    /** A neighbour may never finish. It gets so many silent periods, and time for each byte. */
    private static final int PREPARING_SILENCES = 3;

    /** A snapshot is read and hashed before it is offered. Even a busy disk is faster than this. */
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
     * A neighbour has said that it will offer a snapshot. After a timeout, this is ignored until
     * the member commits entries beyond the distant snapshot. Otherwise a stuck neighbour could
     * delay every snapshot until the leader has dropped the log that follows it.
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
            waitNanos +=
                    PREPARING_SILENCES * limits.silenceNanos()
                            + TimeUnit.SECONDS.toNanos(
                                    offered.bytes() / PREPARING_BYTES_PER_SECOND_MIN);
        }
        if (nowNanos - sinceNanos < waitNanos) return true;
        admittedIndex = offered.applied().index();
        return false;
    }

    private boolean isRecent(long nowNanos, OptionalLong nanos) {
        return nanos.isPresent() && nowNanos - nanos.getAsLong() <= limits.silenceNanos();
    }
}
