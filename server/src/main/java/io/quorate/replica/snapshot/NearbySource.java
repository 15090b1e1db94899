package io.quorate.replica.snapshot;

import java.util.OptionalLong;

/**
 * Lets a snapshot cross between two sites only once. A member that is offered one from another site
 * asks its neighbours first. If none has a state that is new enough, the first of them takes the
 * offer, and the others wait for it.
 */
public final class NearbySource {

    /** Each member waits for so many offers longer than the neighbour before it. */
    private static final int OFFERS_PER_RANK = 4;

    private final SnapshotLimits limits;
    private long sinceNanos;
    private OptionalLong offeredNanos = OptionalLong.empty();

    public NearbySource(SnapshotLimits limits) {
        this.limits = limits;
    }

    /**
     * Whether an offer from another site has to wait.
     *
     * @param rank this member's position among the neighbours, from 0
     * @param isOnItsWay whether a neighbour is catching up
     */
    public boolean defers(long nowNanos, int rank, boolean isOnItsWay) {
        boolean isNew =
                offeredNanos.stream().allMatch(last -> nowNanos - last > limits.silenceNanos());
        if (isNew || isOnItsWay) sinceNanos = nowNanos;
        offeredNanos = OptionalLong.of(nowNanos);
        return nowNanos - sinceNanos < (rank + 1L) * OFFERS_PER_RANK * limits.offerNanos();
    }
}
