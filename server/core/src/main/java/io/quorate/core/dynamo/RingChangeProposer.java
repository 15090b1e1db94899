package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.placement.Zones;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Drives a change of a quorum keyspace's replicas or quorum sizes, by proposing each step to the
 * keyspace directory (the routing table). Repeats a proposal at each tick until it is applied.
 */
final class RingChangeProposer {

    /** The seconds of silence after which this node stops waiting for a removed member's rows. */
    private static final int MISSED_TICKS_MAX = 4;

    private final RingContext ctx;
    private final ReplicaBootstrap bootstrap;
    private SyncBarrier barrier = new SyncBarrier();

    RingChangeProposer(RingContext ctx, ReplicaBootstrap bootstrap) {
        this.ctx = ctx;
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
        if (ring.target().isEmpty()) return;
        ctx.scheduleTick();
        if (mayAdvance()) propose(new RingChange.Advance(ring.version()));
    }

    void onRingChanged() {
        barrier = new SyncBarrier();
    }

    /**
     * The members that will become replicas in the next step of a change of N or placement. They
     * must be up, as writes will wait for them.
     */
    List<NodeId> newcomers() {
        Ring ring = ctx.ring();
        var step = new RingChange.Advance(ring.version());
        List<NodeId> added = ring.after(step, ctx.peerSelector.members(), Zones.NONE).replicas();
        added.removeAll(ring.holders());
        return added;
    }

    /**
     * Whether a change of replicas or quorums may take its next step: all replicas have reported,
     * under the current ring version, that they have every write from earlier versions.
     */
    private boolean mayAdvance() {
        ClockExchange exchange = ctx.clockExchange;
        if (!ctx.isRingDurable() || !exchange.allReport(ctx.peers(), _ -> true)) return false;
        Map<NodeId, ClockReport> reports = new TreeMap<>();
        reports.put(ctx.self, exchange.ownReport(ctx.self));
        ctx.peers().forEach(peer -> reports.put(peer, exchange.reportOf(peer).orElseThrow()));
        return barrier.behind(reports).isEmpty()
                && exchange.allReport(newcomers(), _ -> true)
                && newcomers().stream().allMatch(member -> exchange.missedTicks(member) == 0);
    }

    private boolean hasHandedOffRows(NodeId leaver) {
        DotSet seen = ctx.buffer.durable().clock().seen();
        return ctx.is(ReplicaCondition.SERVING)
                && ctx.ring().joining().isEmpty()
                && ctx.clockExchange.allReport(List.of(leaver), its -> seen.covers(its.seen()));
    }

    /**
     * Whether to stop waiting for a leaving replica that does not respond and has not handed off
     * its rows. False while that node is still a cluster member. Also false while the local replica
     * lacks a complete copy of the data, since the keyspace could end up empty. In those two cases
     * only an operator can end the wait.
     */
    private boolean isGivenUp(NodeId leaver) {
        return !ctx.peerSelector.members().contains(leaver)
                && bootstrap.hasData()
                && ctx.clockExchange.missedTicks(leaver) >= MISSED_TICKS_MAX;
    }

    private void propose(RingChange change) {
        if (!ctx.ring().isChangedBy(change, ctx.peerSelector.members())) return;
        ctx.emit(new RingEffect.Propose(change));
        ctx.scheduleTick();
    }
}
