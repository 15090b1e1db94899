package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs an operator's repair: starts anti-entropy now, and waits until all replicas have the same
 * writes. Any member can coordinate.
 */
final class RepairCoordinator {

    /** The memory reserved for each running repair. This also limits the number of repairs. */
    private static final int REPAIR_BYTES = 256 << 10;

    private final RingContext ctx;
    private final List<Repair> repairs = new ArrayList<>();

    RepairCoordinator(RingContext ctx) {
        this.ctx = ctx;
    }

    void begin(CallContext callContext) {
        if (ctx.isOverMemoryLimit()) callContext.complete(RingRefusals.OVERLOADED);
        else new Repair(callContext).begin();
    }

    void onReport(NodeId from, ClockReport report) {
        List.copyOf(repairs).forEach(repair -> repair.onReport(from, report));
    }

    private final class Repair {

        private final CallContext callContext;
        private final SyncBarrier barrier = new SyncBarrier();
        private final Map<NodeId, ClockReport> reports = new TreeMap<>();
        private final Timers.Timer retryTimer = ctx.timers.timer();
        private final Timers.Timer deadline = ctx.timers.timer();

        Repair(CallContext callContext) {
            this.callContext = callContext;
        }

        void begin() {
            repairs.add(this);
            ctx.reserve(REPAIR_BYTES);
            deadline.set(callContext.nanosLeft(ctx.timers), () -> end(result()));
            ask();
        }

        private void ask() {
            retryTimer.set(RingContext.RESEND_NANOS, this::ask);
            ctx.peerSelector.others(ctx.ring().replicas()).forEach(ctx.clockExchange::sendCompare);
            onReport(ctx.self, ctx.clockExchange.ownReport(ctx.self));
        }

        void onReport(NodeId from, ClockReport report) {
            reports.put(from, report);
            RingReply.Compared result = result();
            if (!reports.isEmpty() && result.behind().isEmpty() && result.silent().isEmpty())
                end(result);
        }

        private RingReply.Compared result() {
            List<NodeId> replicas = ctx.ring().replicas();
            reports.keySet().retainAll(replicas);
            List<NodeId> silent =
                    replicas.stream().filter(replica -> !reports.containsKey(replica)).toList();
            List<NodeId> behind = silent.isEmpty() ? barrier.behind(reports) : List.of();
            if (behind.isEmpty()) behind = reports.keySet().stream().filter(this::differs).toList();
            return new RingReply.Compared(replicas, behind, silent);
        }

        /** Whether this replica and another have equal version vectors but unequal row digests. */
        private boolean differs(NodeId replica) {
            ClockReport own = reports.get(replica);
            return reports.values().stream()
                    .anyMatch(it -> it.seen().equals(own.seen()) && it.digest() != own.digest());
        }

        private void end(RingReply.Compared result) {
            repairs.remove(this);
            ctx.reserve(-REPAIR_BYTES);
            retryTimer.cancel();
            deadline.cancel();
            callContext.complete(result);
        }
    }
}
