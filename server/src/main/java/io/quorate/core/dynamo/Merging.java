package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;

import java.util.ArrayList;
import java.util.List;

/** Merges rows, and keeps the clock consistent with them: the clock takes a dot only together with the row of its key. */
final class Merging {

    /** A row and some clocks must fit into a message and into a journal batch, both of 8 MiB. */
    static final int ROW_BYTES_MAX = 7 << 20;

    enum Result {
        CHANGED,
        UNCHANGED,
        /** Nothing was done. Only replicas that wrote apart while others were replaced get here. */
        TOO_LARGE
    }

    private final Site site;
    private final Draft draft;
    private Recount recount = new Recount();
    private Dots walkedClock = Dots.NONE;
    private Bytes walkedUpTo = Bytes.EMPTY;

    Merging(Site site) {
        this.site = site;
        this.draft = site.draft;
    }

    /** Begins a count that follows all changes, in place of the one before. */
    Recount recount() {
        recount = new Recount();
        return recount;
    }

    /**
     * A full sync has merged the keys before this one with a holder that has this clock. A key that both
     * lack has no row to remember that, and a third replica could bring its deleted value back.
     */
    void walked(Dots clock, Bytes upTo) {
        walkedClock = clock;
        walkedUpTo = upTo;
    }

    /** The buffered row of a key, filled. */
    Row row(Bytes key) {
        return fill(key, draft.row(key));
    }

    private Row fill(Bytes key, Row row) {
        Row filled = row.fill(draft.clock().seen().base());
        return key.compareTo(walkedUpTo) < 0 ? filled.fill(walkedClock.base()) : filled;
    }

    /**
     * Merges a filled row.
     *
     * @param writes dots of this key whose effect the row has. The clock always takes these
     */
    Result merge(Bytes key, Row theirs, Dots writes) {
        Row before = draft.row(key);
        Row merged = LastWriter.withoutDeleted(site.ring(), fill(key, before).merge(theirs));
        Dots seen = draft.clock().seen();
        Dots news = writes.with(affordable(theirs.dots().without(walkedClock))).without(seen);
        return set(key, before, merged, news);
    }

    /** The dots, unless they would add gaps to a clock that has too many. */
    private Dots affordable(Dots dots) {
        Dots seen = draft.clock().seen();
        int runsMax = Math.max(seen.runCount(), site.limits.gapsMax());
        return seen.with(dots).runCount() <= runsMax ? dots : Dots.NONE;
    }

    /** Drops some deletes of a row, and the row itself if the clock says all that it says. */
    void sweep(Bytes key, Dots pruned) {
        Row before = draft.row(key);
        // An earlier release has stored deletes beside earlier values.
        Row row = LastWriter.withoutDeleted(site.ring(), fill(key, before));
        Row swept = row.keeping(each -> !each.isDelete() || !pruned.covers(each.dot()));
        set(key, before, swept, Dots.NONE);
    }

    private Result set(Bytes key, Row before, Row filled, Dots news) {
        Clock clock = draft.clock().listing(news);
        Dots strays = filled.dots().without(clock.seen());
        if (!strays.isEmpty()) {
            clock = clock.withStrays(clock.strays().with(strays.gapless()));
            recount.strayed();
        }
        Row after = filled.strip(clock.seen().base());
        if (news.isEmpty() && after.equals(before)) return Result.UNCHANGED;
        long listedBytes = news.size() * (Long.BYTES + key.size());
        long bytes = key.size() + after.bytes() + listedBytes;
        if (bytes > ROW_BYTES_MAX || !fits(filled) || !clock.fits()) {
            site.count(RingStatus.Count.ROWS_TOO_LARGE);
            return Result.TOO_LARGE;
        }
        List<Edit> edits = new ArrayList<>();
        edits.add(new Edit.SetRow(key, after));
        if (before.hasRemains() && !after.hasRemains()) edits.add(new Edit.DropRemains(key));
        for (Dot dot : news.list()) edits.add(new Edit.ListChange(dot, key));
        Totals difference = Totals.of(key, after).minus(Totals.of(key, before));
        recount.changed(key, difference);
        Ledger ledger = draft.ledger().with(clock).addingChanges(listedBytes);
        draft.change(ledger.with(ledger.totals().plus(difference)), edits, bytes);
        return Result.CHANGED;
    }

    /** Whether a row can be sent, journalled and decoded. */
    static boolean fits(Row row) {
        return row.bytes() <= ROW_BYTES_MAX
                && row.siblings().size() <= RowCodec.SIBLINGS_MAX
                && row.context().runCount() <= RowCodec.RUNS_MAX;
    }

    /** Changes the clock without a row, and drops the changes that it no longer lists. */
    void setClock(Clock next) {
        Ledger ledger = draft.ledger();
        if (next.equals(ledger.clock()) || !next.fits()) return;
        Dots dropped = ledger.clock().listed().without(next.listed());
        double share = dropped.size() / Math.max(1.0, (double) ledger.clock().listed().size());
        long freed = Math.round(share * (double) ledger.burden().changesBytes());
        draft.change(
                ledger.with(next).addingChanges(-freed),
                List.of(new Edit.DropChanges(dropped)),
                dropped.bytes());
    }
}
