package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.PageBudget;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves peers' requests to read or merge rows. Sends a row only once it is durable here. */
record PeerRequestHandler(RingContext ctx, RowScrubber scrubber) {

    /**
     * Merges a row that a peer sent, and acknowledges the row once it is on disk. A replica that is
     * still catching up sends no acknowledgement, because it does not count toward W. The exception
     * is a replica that was added to increase N: it counts, and acknowledges, while catching up.
     */
    void onMerge(NodeId from, RingMessage.Merge onMerge) {
        if (!ctx.acceptsRows() && !(addsNoValue(onMerge.row()) && ctx.acceptsDeletes())) return;
        RowMerger.Result result = ctx.merger.merge(onMerge.key(), onMerge.row(), DotSet.NONE);
        if (result == RowMerger.Result.TOO_LARGE || !countsTowardW()) return;
        var merged = new RingMessage.Merged(onMerge.id());
        ctx.buffer.whenDurable(() -> ctx.send(from, merged));
    }

    private boolean countsTowardW() {
        return ctx.is(ReplicaCondition.SERVING) || ctx.ring().stage(ctx.seat()) == Ring.Stage.ADDED;
    }

    private boolean addsNoValue(Row row) {
        return row.values().stream()
                .allMatch(value -> ctx.buffer.clock().seen().covers(value.dot()));
    }

    void onFetch(NodeId from, RingMessage.Fetch onFetch) {
        if (ctx.is(ReplicaCondition.SERVING)
                && (!ctx.shutdown.isBegun() || from.equals(ctx.self))) {
            ctx.shutdown.onResponseSent(from);
            DotSet lost = clock().lost(onFetch.requiredDots());
            ctx.send(from, new RingMessage.Fetched(onFetch.id(), page(onFetch.span()), lost));
        } else {
            ctx.send(from, new RingMessage.Declined(onFetch.id()));
        }
    }

    void onPull(NodeId from, DotSet wanted) {
        if (!ctx.isHealthy()) return;
        SortedMap<Dot, Bytes> changes = new TreeMap<>();
        SortedMap<Bytes, Row> rows = new TreeMap<>();
        var budget = new PageBudget(ctx.limits);
        for (var change : ctx.stored.changes(wanted.intersect(clock().listed())).entrySet()) {
            Bytes key = change.getValue();
            Row row = rows.containsKey(key) ? Row.NONE : ctx.stored.row(key);
            if (!budget.tryAdd(2 * key.size() + row.bytes())) break;
            changes.put(change.getKey(), key);
            rows.putIfAbsent(key, row);
        }
        var page = new RowPage(rows, Optional.empty(), clock().seen());
        ctx.send(from, new RingMessage.Missing(changes, page, wanted.intersect(clock().closed())));
    }

    /**
     * Serves a page of a full sync. Before the first page it checks the local rows for corruption,
     * because the peer would mistake a lost row for a deleted key.
     */
    void onFullSync(NodeId from, RingMessage.FullSyncRequest request) {
        if (!ctx.isHealthy() || !ctx.peers().contains(from)) return;
        if (request.from().isEmpty() && !scrubber.isFresh()) {
            scrubber.scrubFor(from, () -> onFullSync(from, request));
        } else {
            RowPage page = page(ScanRange.between(request.from(), Optional.empty()));
            ctx.send(from, new RingMessage.FullSyncResponse(request.id(), page, clock().closed()));
        }
    }

    private RowPage page(ScanRange span) {
        return ctx.stored.page(span, clock().seen());
    }

    private NodeClock clock() {
        return ctx.buffer.durable().clock();
    }
}
