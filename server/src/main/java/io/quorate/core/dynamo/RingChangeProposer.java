package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEffect;

import java.util.List;

/**
 * Proposes the next step of a ring's membership change to the directory, at each tick until it is
 * made.
 */
final class RingChangeProposer {

    /** A removed member that is silent for so many ticks is given up, with what only it has. */
    private static final int MISSED_TICKS_MAX = 4;

    private final RingContext ctx;
    private final ClockExchange clockExchange;
    private final ReplicaBootstrap bootstrap;

    RingChangeProposer(RingContext ctx, ClockExchange clockExchange, ReplicaBootstrap bootstrap) {
        this.ctx = ctx;
        this.clockExchange = clockExchange;
        this.bootstrap = bootstrap;
    }

    void reconcile() {
        Ring ring = ctx.ring();
        propose(new RingChange.Follow());
        if (ctx.is(ReplicaCondition.SERVING)) propose(new RingChange.Joined(ctx.seat()));
        if (!ring.replicas().contains(ctx.self)) return;
        for (NodeId leaver : ring.at(Ring.Stage.LEAVING)) {
            if (hasHandedOffRows(leaver) || isGivenUp(leaver)) {
                propose(new RingChange.Left(ring.seatOf(leaver).orElseThrow()));
            }
        }
    }

    private boolean hasHandedOffRows(NodeId leaver) {
        DotSet seen = ctx.buffer.durable().clock().seen();
        return ctx.is(ReplicaCondition.SERVING)
                && ctx.ring().at(Ring.Stage.NEW).isEmpty()
                && clockExchange.allReport(List.of(leaver), its -> seen.covers(its.seen()));
    }

    /**
     * A replica without the data gives nobody up: the keyspace would come back empty. Only the
     * operator may decide that.
     */
    private boolean isGivenUp(NodeId leaver) {
        return bootstrap.hasData() && clockExchange.missedTicks(leaver) >= MISSED_TICKS_MAX;
    }

    private void propose(RingChange change) {
        if (!ctx.ring().isChangedBy(change, ctx.peerSelector.members())) return;
        ctx.emit(new RingEffect.Propose(change));
        ctx.scheduleTick();
    }
}
