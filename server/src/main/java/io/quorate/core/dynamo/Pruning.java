package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

/**
 * Garbage-collects tombstones and the change list (the keys of dots), once all replicas have synced the writes or the list takes too much space. A replica that still lacks them needs a full sync.
 */
final class Pruning {

    private final Site site;
    private final Merging merging;
    private final Comparing comparing;
    private final Agenda.Timer sweeping;

    /** The deletes that the last sweep was to drop. */
    private Dots swept = Dots.NONE;

    Pruning(Site site, Merging merging, Comparing comparing) {
        this.site = site;
        this.merging = merging;
        this.comparing = comparing;
        this.sweeping = site.agenda.timer();
    }

    void beat() {
        if (!site.takesRows()) return;
        Ledger shown = site.draft.shown();
        boolean isFull = shown.burden().changesBytes() > site.limits.changesBytesMax();
        Dots unneeded = shown.clock().seen();
        if (!isFull) {
            for (NodeId peer : site.neighbours.others(site.ring().replicas())) {
                unneeded = unneeded.within(comparing.of(peer).map(Report::seen).orElse(Dots.NONE));
            }
        }
        merging.setClock(site.draft.clock().pruning(unneeded));
        Dots deletes = unneededDeletes(shown.clock());
        if (sweeping.isSet() || swept.equals(deletes)) return;
        swept = deletes;
        if (!deletes.isEmpty()) sweepSoon(Bytes.EMPTY);
    }

    /**
     * Where the last writer wins, a delete also beats earlier values that it has not seen. It stays
     * until none can come: all holders have it, and this one has all that they had by then.
     */
    private Dots unneededDeletes(Clock clock) {
        Dots deletes = clock.pruned();
        if (!LastWriter.winsIn(site.ring())) return deletes;
        for (NodeId peer : site.peers()) {
            Dots its =
                    comparing
                            .of(peer)
                            .map(Report::seen)
                            .filter(clock.seen()::covers)
                            .orElse(Dots.NONE);
            deletes = deletes.within(its);
        }
        return deletes;
    }

    private void sweepSoon(Bytes from) {
        sweeping.set(Site.PAUSE_NANOS, () -> sweep(from));
    }

    private void sweep(Bytes from) {
        site.stir();
        if (!site.takesRows()) {
            swept = Dots.NONE;
            return;
        }
        if (site.draft.shown().totals().remains() == 0) return;
        site.forAPage(
                site.stored.remains(from),
                key -> {
                    sweepSoon(Span.after(key));
                    merging.sweep(key, swept.within(site.draft.clock().pruned()));
                });
    }
}
