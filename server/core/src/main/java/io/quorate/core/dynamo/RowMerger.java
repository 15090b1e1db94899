package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowTotals;
import io.quorate.core.dynamo.api.StoreEdit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Merges rows into the local store, and keeps the replica's version vector consistent with them: a
 * write id is added to the vector only together with the row of its key.
 */
final class RowMerger {

    /**
     * The largest row, in bytes. A row plus a few version vectors must fit into 8 MiB, the limit of
     * a message and of a WAL batch.
     */
    static final int ROW_BYTES_MAX = 7 << 20;

    enum Result {
        CHANGED,
        UNCHANGED,
        /**
         * The merged row would be too large, so nothing changed. This happens only if some replicas
         * accepted writes during a network partition while other replicas were being replaced.
         */
        TOO_LARGE
    }

    /** Counts the keys and bytes of all rows anew, in key order, while writes go on. */
    static final class Recount {

        /** The first key that is not counted yet. */
        Bytes position = Bytes.EMPTY;

        RowTotals totals = RowTotals.NONE;

        /** Whether a row stored meanwhile had a write id that the version vector lacked. */
        boolean hasStrays;

        void add(RowPage page) {
            page.rows().forEach((key, row) -> totals = totals.plus(RowTotals.of(key, row)));
            position = page.next().orElse(Bytes.EMPTY);
        }

        void onRowChanged(Bytes key, RowTotals difference) {
            if (key.compareTo(position) < 0) totals = totals.plus(difference);
        }
    }

    private final RingContext ctx;
    private final WriteBuffer buffer;
    private Recount recount = new Recount();
    private DotSet fullSyncClock = DotSet.NONE;
    private Bytes fullSyncPosition = Bytes.EMPTY;
    private Consumer<Expiry> expiries = _ -> {};

    RowMerger(RingContext ctx) {
        this.ctx = ctx;
        this.buffer = ctx.buffer;
    }

    /** Sets the listener that is told of each new entry of the expiry index once it is durable. */
    void onExpiryStored(Consumer<Expiry> listener) {
        expiries = listener;
    }

    /** Starts counting all keys and bytes anew. Merges update the count while it is running. */
    Recount recount() {
        recount = new Recount();
        return recount;
    }

    /**
     * Records that a full sync has merged a peer's keys before {@code upTo}. {@code clock} is the
     * peer's version vector. For the merged keys, every write in that vector now counts as seen.
     * Otherwise a stale third replica could resurrect a key whose tombstone is already gone.
     */
    void setFullSyncProgress(DotSet clock, Bytes upTo) {
        fullSyncClock = clock;
        fullSyncPosition = upTo;
    }

    /** A key's latest row, including buffered changes, with its full causal context. */
    Row row(Bytes key) {
        return fill(key, buffer.row(key));
    }

    /** Gives a key's row from the write buffer its full causal context. */
    Row fill(Bytes key, Row row) {
        Row filled = row.fill(buffer.clock().seen().base());
        return key.compareTo(fullSyncPosition) < 0 ? filled.fill(fullSyncClock.base()) : filled;
    }

    /**
     * Merges another version of a key's row, with its full causal context, into the local row. The
     * write ids in {@code writes} are always added to the version vector. The row's other write ids
     * are added only if they do not leave too many gaps in the vector.
     */
    Result merge(Bytes key, Row theirs, DotSet writes) {
        return merge(key, buffer.row(key), theirs, writes);
    }

    /** Merges into {@code before}, the key's row that the caller has just read from the buffer. */
    Result merge(Bytes key, Row before, Row theirs, DotSet writes) {
        Row merged = LastWriterWins.withoutDeleted(ctx.ring(), fill(key, before).merge(theirs));
        DotSet seen = buffer.clock().seen();
        DotSet newDots =
                writes.with(withinGapLimit(theirs.dots().without(fullSyncClock))).without(seen);
        return set(key, before, merged, newDots);
    }

    /** Returns the write ids, or none if adding them gives the version vector too many gaps. */
    private DotSet withinGapLimit(DotSet dots) {
        DotSet seen = buffer.clock().seen();
        int runsMax = Math.max(seen.runCount(), ctx.limits.gapsMax());
        if (seen.runCount() + dots.runCount() <= runsMax) return dots;
        return seen.with(dots).runCount() <= runsMax ? dots : DotSet.NONE;
    }

    /** Removes these tombstones from a key's row, and drops the row if nothing in it is needed. */
    void sweep(Bytes key, DotSet pruned) {
        Row before = buffer.row(key);
        // Under last-writer-wins, older releases kept a value even after it had lost to a delete.
        // Drop such values now, or they would reappear once the delete's tombstone is pruned.
        Row row = LastWriterWins.withoutDeleted(ctx.ring(), fill(key, before));
        Row swept = row.filter(each -> !each.isDelete() || !pruned.covers(each.dot()));
        set(key, before, swept, DotSet.NONE);
    }

    private Result set(Bytes key, Row before, Row filled, DotSet newDots) {
        NodeClock clock = buffer.clock().withListed(newDots);
        DotSet strays = filled.dots().without(clock.seen());
        if (!strays.isEmpty()) {
            clock = clock.withStrays(clock.strays().with(strays.gapless()));
            recount.hasStrays = true;
        }
        Row after = filled.strip(clock.seen().base());
        if (newDots.isEmpty() && after.equals(before)) return Result.UNCHANGED;
        long listedBytes = newDots.size() * (Long.BYTES + key.size());
        int indexed = Long.signum(before.expiresMillis()) + Long.signum(after.expiresMillis());
        long bytes = (1L + indexed) * key.size() + after.bytes() + listedBytes;
        if (bytes > ROW_BYTES_MAX || !fits(ctx.ring(), filled) || !clock.fits()) {
            ctx.count(RingStatus.Count.ROWS_TOO_LARGE);
            return Result.TOO_LARGE;
        }
        List<StoreEdit> edits = new ArrayList<>();
        edits.add(new StoreEdit.SetRow(key, after));
        if (before.hasTombstone() && !after.hasTombstone())
            edits.add(new StoreEdit.DropTombstone(key));
        long expiredBefore = before.expiresMillis();
        var expiry = new Expiry(after.expiresMillis(), key);
        boolean hasNewExpiry = expiry.millis() != 0 && expiry.millis() != expiredBefore;
        if (expiredBefore != 0 && expiredBefore != expiry.millis())
            edits.add(new StoreEdit.DropExpiry(new Expiry(expiredBefore, key)));
        if (hasNewExpiry) edits.add(new StoreEdit.SetExpiry(expiry));
        for (Dot dot : newDots.list()) edits.add(new StoreEdit.ListChange(dot, key));
        RowTotals difference = RowTotals.of(key, after).minus(RowTotals.of(key, before));
        recount.onRowChanged(key, difference);
        RingMetadata metadata = buffer.metadata().with(clock).plusChanges(listedBytes);
        buffer.change(metadata.with(metadata.totals().plus(difference)), edits, bytes);
        if (hasNewExpiry) buffer.whenDurable(() -> expiries.accept(expiry));
        return Result.CHANGED;
    }

    /** Whether a row is small enough to be sent, written to the WAL and decoded. */
    static boolean fits(Ring ring, Row row) {
        boolean isSet = ring.settings().conflict() == RingSettings.Conflict.SET;
        return row.bytes() <= ROW_BYTES_MAX
                && row.siblings().size()
                        <= (isSet ? RowCodec.SET_SIBLINGS_MAX : RowCodec.SIBLINGS_MAX)
                && row.context().runCount() <= RowCodec.RUNS_MAX;
    }

    /** Sets the version vector. Write ids that it stops listing leave the id-to-key index. */
    void setClock(NodeClock next) {
        RingMetadata metadata = buffer.metadata();
        if (next.equals(metadata.clock()) || !next.fits()) return;
        DotSet dropped = metadata.clock().listed().without(next.listed());
        double share = dropped.size() / Math.max(1.0, (double) metadata.clock().listed().size());
        long freed = Math.round(share * (double) metadata.backlog().changesBytes());
        buffer.change(
                metadata.with(next).plusChanges(-freed),
                List.of(new StoreEdit.DropChanges(dropped)),
                dropped.bytes());
    }
}
