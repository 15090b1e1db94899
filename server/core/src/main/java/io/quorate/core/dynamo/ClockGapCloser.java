package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;

import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps this replica's version vector small. Each restart or removal of a replica leaves a gap of
 * write ids that were never used. This class closes a gap by marking its ids as seen. A real write
 * with an id in a closed gap would be mistaken for a deleted write. So a gap is closed only after
 * every member has reported, for several seconds in a row, that it has no write in the gap.
 */
final class ClockGapCloser {

    /**
     * A gap of write ids is closed once all members have reported, for this many seconds in a row,
     * that they have no write in it. No request can carry a write in flight for that long.
     */
    private static final int QUIET_TICKS = 6;

    private final RingContext ctx;
    private DotSet gaps = DotSet.NONE;
    private int quietTicks;

    ClockGapCloser(RingContext ctx) {
        this.ctx = ctx;
    }

    /** The members that must confirm that they have no write in the version vector's gaps. */
    List<NodeId> witnesses() {
        if (gaps.isEmpty()) return List.of();
        return Stream.concat(ctx.peers().stream(), nonHolders().stream()).toList();
    }

    private List<NodeId> nonHolders() {
        return ctx.peerSelector.nonHolders(ctx.ring());
    }

    void tick() {
        DotSet before = gaps;
        boolean isServing = ctx.is(ReplicaCondition.SERVING);
        gaps = isServing ? retiredDots().without(ctx.buffer.clock().seen()) : DotSet.NONE;
        if (gaps.isEmpty()) return;
        ctx.scheduleTick();
        quietTicks = before.covers(gaps) && nobodyHasAny() ? quietTicks + 1 : 0;
        if (quietTicks >= QUIET_TICKS) ctx.merger.setClock(ctx.buffer.clock().withClosed(gaps));
    }

    private DotSet retiredDots() {
        DotSet retiredDots = ctx.dotAllocator.retiredDots();
        for (int seat = 0; seat < ctx.ring().seats().size(); seat++) {
            if (ctx.ring().stage(seat) == Ring.Stage.GONE)
                retiredDots = retiredDots.with(DotSet.ofSeat(seat));
        }
        return retiredDots;
    }

    private boolean nobodyHasAny() {
        ClockExchange reports = ctx.clockExchange;
        return reports.ownReport(ctx.self).isSteady()
                && ctx.buffer.clock().strays().isEmpty()
                && witnesses().stream().allMatch(member -> reports.missedTicks(member) == 0)
                && reports.allReport(
                        ctx.peers(), its -> its.isSteady() && !its.seen().intersects(gaps))
                && reports.allReport(nonHolders(), ClockReport::isSettled);
    }
}
