package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Scrubs for corruption: checks all rows against their checksums and totals. Clocks do not reveal corruption, and a row that has
 * vanished reads as deleted. So a corrupt replica gives up its clock, and with it every claim that
 * a key is deleted. It keeps its good rows, which may be the only copies.
 */
final class Scrubbing {

    private static final long PERIOD_NANOS = 6 * 3_600_000_000_000L;

    /**
     * How long the result of a scrub is good enough for a full sync. A requester that has turned to other
     * peers meanwhile must find it fresh when it comes back.
     */
    private static final long FRESH_NANOS = 60_000_000_000L;

    /** About 8 MiB a second, for a scrub that nobody waits for. */
    private static final long NANOS_PER_BYTE = 120;

    /** Strays come in the order of keys, and so tear the clock into runs. */
    private static final int ADOPTED_RUNS_MAX = RowCodec.RUNS_MAX / 4;

    private final Site site;
    private final Draft draft;
    private final Merging merging;
    private final Joining joining;
    private final Comparing comparing;
    private final Agenda.Timer next;
    private final Agenda.Timer fresh;
    private final Map<NodeId, Runnable> waiting = new TreeMap<>();
    private Optional<Recount> recount = Optional.empty();

    /** Whether this scrub also lists the strays, because no peer's clock will bring them. */
    private boolean adopts;

    Scrubbing(Site site, Merging merging, Joining joining, Comparing comparing) {
        this.site = site;
        this.draft = site.draft;
        this.merging = merging;
        this.joining = joining;
        this.comparing = comparing;
        this.next = site.agenda.timer();
        this.fresh = site.agenda.timer();
    }

    boolean isFresh() {
        return fresh.isSet();
    }

    /** Runs an action after a scrub, in place of an earlier one for this peer. */
    void scrubFor(NodeId peer, Runnable action) {
        waiting.put(peer, action);
        if (recount.isEmpty()) begin();
    }

    void beat() {
        if (recount.isPresent() || site.is(Condition.OUTSIDE)) return;
        if (isDamaged() || hasOrphans()) begin();
        else if (!next.isSet()) next.set(firstDelayNanos(), this::begin);
    }

    /** Ids begin at random, so the rings of a node do not all scrub at once. */
    private long firstDelayNanos() {
        return PERIOD_NANOS - site.nextId() % (PERIOD_NANOS / 2);
    }

    private boolean isDamaged() {
        return draft.ledger().standing() instanceof Ledger.Standing.Damaged;
    }

    private boolean hasOrphans() {
        Clock clock = draft.clock();
        Dots strays = clock.strays().without(clock.seen());
        return !strays.isEmpty()
                && site.is(Condition.SERVING)
                && !joining.isWalking()
                && clock.seen().runCount() < ADOPTED_RUNS_MAX
                && comparing.all(site.peers(), its -> !its.seen().meets(strays));
    }

    void damaged(String evidence) {
        if (isDamaged()) return;
        draft.change(draft.ledger().with(new Ledger.Standing.Damaged()));
        joining.lost(evidence);
        begin();
    }

    /** A lone replica keeps its clock: it has nobody to mislead, and nobody to learn from. */
    private void begin() {
        if (isDamaged() && !site.peers().isEmpty()) merging.setClock(draft.clock().forgotten());
        fresh.cancel();
        adopts = hasOrphans();
        recount = Optional.of(merging.recount());
        next.set(Site.PAUSE_NANOS, this::step);
    }

    private void step() {
        next.set(Site.PAUSE_NANOS, this::step);
        if ((adopts || isDamaged()) && !site.takesEdits()) return;
        Recount count = recount.orElseThrow();
        try {
            Page page = draft.page(count.position(), Optional.empty());
            if (adopts) page.rows().forEach(this::adopt);
            count.add(page);
            boolean isUrgent = adopts || isDamaged() || !waiting.isEmpty();
            if (page.next().isEmpty()) end(count);
            else if (!isUrgent)
                next.set(Site.PAUSE_NANOS + NANOS_PER_BYTE * page.bytes(), this::step);
        } catch (Rows.Rotten rotten) {
            damaged(rotten.getMessage());
            draft.change(
                    draft.ledger(), List.of(new Edit.DropRow(rotten.key())), rotten.key().size());
            next.cancel();
            draft.onceKept(this::step);
        }
    }

    private void adopt(Bytes key, Row row) {
        Dots seen = draft.clock().seen();
        if (seen.covers(row.dots())) return;
        boolean hasRoom = seen.runCount() < ADOPTED_RUNS_MAX;
        adopts &= hasRoom && merging.merge(key, Row.NONE, row.dots()) == Merging.Result.CHANGED;
    }

    private void end(Recount count) {
        site.count(RingStatus.Count.SCRUBS);
        if (isDamaged()) {
            draft.change(
                    draft.ledger().with(count.totals()).with(new Ledger.Standing.Incomplete()));
        } else if (!count.totals().equals(draft.ledger().totals())) {
            damaged("its rows do not add up to their digest");
            return;
        }
        if (adopts && !count.hasStrays()) merging.setClock(draft.clock().withStrays(Dots.NONE));
        recount = Optional.empty();
        next.set(PERIOD_NANOS, this::begin);
        fresh.set(FRESH_NANOS, () -> {});
        waiting.values().forEach(site.agenda::soon);
        waiting.clear();
    }
}
