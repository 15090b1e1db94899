package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Incremental anti-entropy: pulls the rows of writes that a peer has reported and this replica
 * lacks. The next page of rows is requested only when the previous page is on disk.
 */
final class DeltaSync {

    private final RingContext ctx;
    private final Timers.Timer pageTimer;

    /** Writes whose rows were too large to merge. They are skipped until the next tick. */
    private DotSet postponed = DotSet.NONE;

    private int turn;

    DeltaSync(RingContext ctx) {
        this.ctx = ctx;
        this.pageTimer = ctx.timers.timer();
    }

    boolean isBusy() {
        return pageTimer.isSet();
    }

    void tick() {
        postponed = DotSet.NONE;
    }

    /** Fetches missing writes from the next peer that has them, unless a fetch is in flight. */
    void pullIfBehind() {
        if (isBusy() || !ctx.is(ReplicaCondition.SERVING) || !ctx.acceptsEdits()) return;
        List<NodeId> peers = ctx.peers();
        Collections.rotate(peers, turn++);
        for (NodeId peer : peers) {
            DotSet offered = ctx.clockExchange.offeredBy(peer);
            DotSet wanted = offered.without(ctx.buffer.clock().seen()).without(postponed);
            if (wanted.isEmpty()) continue;
            ctx.send(peer, new RingMessage.Pull(wanted));
            pageTimer.set(RingContext.TICK_NANOS / 2, () -> giveUp(peer));
            return;
        }
    }

    private void giveUp(NodeId peer) {
        ctx.clockExchange.dropReport(peer);
        pullIfBehind();
    }

    /** Merges a page of rows pulled from a peer. A page that arrives late is still valid. */
    void onMissing(NodeId from, RingMessage.Missing missing) {
        if (!ctx.acceptsRows()) return;
        SortedMap<Bytes, DotSet> writes = new TreeMap<>();
        missing.changes().forEach((dot, key) -> writes.merge(key, DotSet.of(dot), DotSet::with));
        ctx.forAPage(
                writes.keySet(), key -> merge(key, missing.page().filled(key), writes.get(key)));
        ctx.merger.setClock(ctx.buffer.clock().withClosed(missing.closed()));
        if (writes.isEmpty() && missing.closed().isEmpty()) ctx.clockExchange.dropReport(from);
        pageTimer.cancel();
        ctx.buffer.whenDurable(this::pullIfBehind);
    }

    private void merge(Bytes key, Row row, DotSet writes) {
        switch (ctx.merger.merge(key, row, writes)) {
            case CHANGED -> ctx.count(RingStatus.Count.ROWS_PULLED);
            case TOO_LARGE -> postponed = postponed.with(writes);
            case UNCHANGED -> {}
        }
    }
}
