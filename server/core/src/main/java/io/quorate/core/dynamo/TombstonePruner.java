package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingMetadata;

/**
 * Garbage-collects tombstones and the change list (the index from write ids to keys), once all
 * replicas have the writes on disk or the list takes too much space. A replica that still lacks
 * those writes then needs a full sync.
 */
final class TombstonePruner {

    private final RingContext ctx;
    private final Timers.Timer sweepTimer;

    /** The write ids whose tombstones the latest sweep is meant to remove. */
    private DotSet swept = DotSet.NONE;

    TombstonePruner(RingContext ctx) {
        this.ctx = ctx;
        this.sweepTimer = ctx.timers.timer();
    }

    void tick() {
        if (!ctx.acceptsRows()) return;
        RingMetadata durable = ctx.buffer.durable();
        boolean isFull = durable.backlog().changesBytes() > ctx.limits.changesBytesMax();
        DotSet unneeded = durable.clock().seen();
        if (!isFull) {
            for (NodeId peer : ctx.peerSelector.others(ctx.ring().replicas()))
                unneeded = unneeded.intersect(ctx.clockExchange.seenBy(peer));
        }
        ctx.merger.setClock(ctx.buffer.clock().withPruned(unneeded));
        DotSet deletes = unneededDeletes(durable.clock());
        if (sweepTimer.isSet() || swept.equals(deletes)) return;
        swept = deletes;
        if (!deletes.isEmpty()) scheduleSweep(Bytes.EMPTY);
    }

    /**
     * The tombstones that can be dropped. Under last-writer-wins, an older value may still arrive,
     * and must lose to the tombstone. So a tombstone stays until every peer has it, and this
     * replica has received every write that the peers have.
     */
    private DotSet unneededDeletes(NodeClock clock) {
        DotSet deletes = clock.pruned();
        if (!LastWriterWins.appliesTo(ctx.ring())) return deletes;
        for (NodeId peer : ctx.peers()) {
            DotSet its = ctx.clockExchange.seenBy(peer);
            deletes = clock.seen().covers(its) ? deletes.intersect(its) : DotSet.NONE;
        }
        return deletes;
    }

    private void scheduleSweep(Bytes from) {
        sweepTimer.set(RingContext.PAUSE_NANOS, () -> sweep(from));
    }

    private void sweep(Bytes from) {
        ctx.scheduleTick();
        if (!ctx.acceptsRows()) {
            swept = DotSet.NONE;
            return;
        }
        if (ctx.buffer.durable().totals().tombstones() == 0) return;
        ctx.forAPage(
                ctx.stored.tombstones(from),
                key -> {
                    scheduleSweep(key.successor());
                    ctx.merger.sweep(key, swept.intersect(ctx.buffer.clock().pruned()));
                });
    }
}
