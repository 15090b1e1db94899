package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMetadata.DataState;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowStore;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Scrubs for corruption: checks each row's checksum, and compares the key and byte counts with the
 * stored totals. A replica that finds corruption resets its version vector. Otherwise the vector
 * would still list the write of a lost row, and peers would conclude that the key was deleted. The
 * replica keeps its intact rows, which may be the only copies.
 */
final class RowScrubber {

    private static final long PERIOD_NANOS = 6 * 3_600_000_000_000L;

    /**
     * For this long after a scrub, a peer's request for a full sync triggers no new scrub. A peer
     * whose request timed out during the scrub asks again only after it has tried other replicas.
     * Its second request must not start another scrub and time out again.
     */
    private static final long FRESH_NANOS = 60_000_000_000L;

    /** Throttles a background scrub to about 8 MiB a second. */
    private static final long NANOS_PER_BYTE = 120;

    /**
     * A scrub may add the write ids of stored rows to the version vector, but stops once the vector
     * has this many id ranges. The limit is needed because rows are read in key order, not in id
     * order, so each id may start a new range.
     */
    private static final int ADOPTED_RUNS_MAX = RowCodec.RUNS_MAX / 4;

    private final RingContext ctx;
    private final WriteBuffer buffer;
    private final ReplicaBootstrap bootstrap;
    private final Timers.Timer next;
    private final Timers.Timer fresh;
    private final Map<NodeId, Runnable> waiting = new TreeMap<>();
    private Optional<RowMerger.Recount> recount = Optional.empty();

    /**
     * Whether this scrub also adds the ids of stored writes to the version vector. Anti-entropy
     * only compares version vectors, so it misses a stored write whose id is in no replica's
     * vector.
     */
    private boolean adopts;

    RowScrubber(RingContext ctx, ReplicaBootstrap bootstrap) {
        this.ctx = ctx;
        this.buffer = ctx.buffer;
        this.bootstrap = bootstrap;
        this.next = ctx.timers.timer();
        this.fresh = ctx.timers.timer();
    }

    boolean isFresh() {
        return fresh.isSet();
    }

    /** Runs an action after the next scrub. Replaces any action that still waits for this peer. */
    void scrubFor(NodeId peer, Runnable action) {
        waiting.put(peer, action);
        if (recount.isEmpty()) begin();
    }

    void tick() {
        if (recount.isPresent() || ctx.is(ReplicaCondition.OUTSIDE)) return;
        if (isCorrupt() || hasOrphans()) begin();
        else if (!next.isSet()) next.set(firstDelayNanos(), this::begin);
    }

    /** Cancels the scrub, because all rows are about to be removed. */
    void cancel() {
        recount = Optional.empty();
        waiting.clear();
        next.cancel();
        fresh.cancel();
    }

    /**
     * A random delay for the first scrub, so that a node's keyspaces scrub at different times. The
     * randomness comes from the request ids, which start at a random value.
     */
    private long firstDelayNanos() {
        return PERIOD_NANOS - ctx.nextId() % (PERIOD_NANOS / 2);
    }

    private boolean isCorrupt() {
        return buffer.metadata().dataState() instanceof DataState.Corrupt;
    }

    private boolean hasOrphans() {
        NodeClock clock = buffer.clock();
        DotSet strays = clock.strays().without(clock.seen());
        return !strays.isEmpty()
                && ctx.is(ReplicaCondition.SERVING)
                && !bootstrap.isSyncing()
                && clock.seen().runCount() < ADOPTED_RUNS_MAX
                && ctx.clockExchange.allReport(ctx.peers(), its -> !its.seen().intersects(strays));
    }

    void onCorruption(String evidence) {
        if (isCorrupt()) return;
        buffer.change(buffer.metadata().with(new DataState.Corrupt()));
        bootstrap.onDataLoss(evidence);
        begin();
    }

    /**
     * Starts a scrub. A corrupt replica that has peers first resets its version vector. Otherwise
     * the vector would still cover the lost rows, and the peers would conclude that those rows were
     * deleted.
     */
    private void begin() {
        if (isCorrupt() && !ctx.peers().isEmpty()) ctx.merger.setClock(buffer.clock().reset());
        fresh.cancel();
        adopts = hasOrphans();
        recount = Optional.of(ctx.merger.recount());
        next.set(RingContext.PAUSE_NANOS, this::step);
    }

    private void step() {
        next.set(RingContext.PAUSE_NANOS, this::step);
        if ((adopts || isCorrupt()) && !ctx.acceptsEdits()) return;
        RowMerger.Recount count = recount.orElseThrow();
        try {
            RowPage page = buffer.page(count.position, Optional.empty());
            if (adopts) page.rows().forEach(this::adopt);
            count.add(page);
            boolean isUrgent = adopts || isCorrupt() || !waiting.isEmpty();
            if (page.next().isEmpty()) end(count);
            else if (!isUrgent)
                next.set(RingContext.PAUSE_NANOS + NANOS_PER_BYTE * page.bytes(), this::step);
        } catch (RowStore.CorruptRowException corrupt) {
            onCorruption(corrupt.getMessage());
            buffer.edit(new StoreEdit.DropRow(corrupt.key()), corrupt.key().size());
            next.cancel();
            buffer.whenDurable(this::step);
        }
    }

    private void adopt(Bytes key, Row row) {
        DotSet seen = buffer.clock().seen();
        if (seen.covers(row.dots())) return;
        boolean isBelowLimit = seen.runCount() < ADOPTED_RUNS_MAX;
        adopts &=
                isBelowLimit
                        && ctx.merger.merge(key, Row.NONE, row.dots()) == RowMerger.Result.CHANGED;
    }

    private void end(RowMerger.Recount count) {
        ctx.count(RingStatus.Count.SCRUBS);
        if (isCorrupt()) {
            // Clear the cache, or the repair would skip rows that are cached but lost on disk.
            ctx.stored.clearCache();
            buffer.change(buffer.metadata().with(count.totals).with(new DataState.Incomplete()));
        } else if (!count.totals.equals(buffer.metadata().totals())) {
            onCorruption("its rows do not add up to their digest");
            return;
        }
        if (adopts && !count.hasStrays) ctx.merger.setClock(buffer.clock().withStrays(DotSet.NONE));
        recount = Optional.empty();
        next.set(PERIOD_NANOS, this::begin);
        fresh.set(FRESH_NANOS, () -> {});
        waiting.values().forEach(ctx.timers::defer);
        waiting.clear();
    }
}
