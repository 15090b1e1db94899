package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Read repair: merges the pages of one read, repairs the stale replicas, and responds. A write
 * that only one replica has could be read once and then be gone. So a confirmed read answers when N
 * - R + 1 replicas have what it shows: any R replicas then include one of them.
 */
final class Repairing {

    private final Site site;
    private final Spreading spreading;
    private final Errand errand;
    private final SortedMap<NodeId, Page> pages;
    private final Dots lost;
    private final int copiesNeeded;
    private final List<Reply.Item> items = new ArrayList<>();
    private final List<Reply.Repaired> repairs = new ArrayList<>();
    private Optional<Bytes> next = Optional.empty();
    private Dots seen = Dots.NONE;
    private boolean isConfirmed = true;

    /** The repairs that the response waits for, and one more until all rows are merged. */
    private int open = 1;

    Repairing(
            Site site,
            Spreading spreading,
            Call.Repair repair,
            Errand errand,
            SortedMap<NodeId, Page> pages,
            Dots lost) {
        this.site = site;
        this.spreading = spreading;
        this.errand = errand;
        this.pages = pages;
        this.lost = lost;
        int copies = site.ring().settings().copies();
        boolean confirms =
                repair == Call.Repair.CONFIRMED && errand.quorum() >= RingSettings.majority(copies);
        this.copiesNeeded = confirms ? copies - errand.quorum() + 1 : 0;
        for (Page page : pages.values()) seen = seen.with(page.seen().base());
    }

    void answerGet(Bytes key) {
        Row merged = merged(key);
        repair(key, merged);
        show(key, merged);
        closeOne();
    }

    void answerRange(int itemsMax) {
        var allowance = new Allowance(site.limits);
        next = Page.end(pages.values());
        for (Bytes key : Page.keys(pages.values())) {
            Row merged = merged(key);
            if (items.size() == itemsMax || !allowance.takes(key.size() + merged.bytes())) {
                next = Optional.of(key);
                break;
            }
            repair(key, merged);
            if (!merged.values().isEmpty()) show(key, merged);
        }
        closeOne();
    }

    private Row merged(Bytes key) {
        Row merged = Row.NONE;
        for (Page page : pages.values()) merged = merged.merge(page.filled(key));
        seen = seen.with(merged.context());
        return LastWriter.withoutDeleted(site.ring(), merged);
    }

    private void show(Bytes key, Row merged) {
        List<Sibling> values = LastWriter.shown(site.ring(), merged);
        items.add(new Reply.Item(key, values, site.seal.close(key, merged.context())));
    }

    private void repair(Bytes key, Row merged) {
        if (!Merging.fits(merged)) {
            isConfirmed &= copiesNeeded == 0;
            return;
        }
        List<NodeId> have = new ArrayList<>();
        List<NodeId> lack = new ArrayList<>();
        for (NodeId replica : pages.keySet()) {
            Optional<Reply.Repaired> shortfall = shortfall(replica, key, merged);
            shortfall.ifPresent(repairs::add);
            (shortfall.isEmpty() ? have : lack).add(replica);
        }
        if (have.size() < copiesNeeded && site.holdsTooMuch()) {
            isConfirmed = false;
            return;
        }
        lack.forEach(_ -> site.count(RingStatus.Count.READ_REPAIRS));
        if (have.size() >= copiesNeeded) {
            lack.forEach(
                    replica -> site.send(replica, new Message.Merge(site.nextId(), key, merged)));
            return;
        }
        open++;
        var goal =
                new Spreading.Goal(
                        copiesNeeded, Call.Counting.REPLICAS, errand.nanosLeft(site.agenda));
        spreading.repair(key, merged, have, goal, this::repaired);
    }

    /** Contexts alone do not count: they differ whenever some other key is being written. */
    private Optional<Reply.Repaired> shortfall(NodeId replica, Bytes key, Row merged) {
        Row its = pages.get(replica).filled(key);
        Dots lacked = merged.dots().without(its.context());
        Dots outdated = its.keeping(each -> !each.isDelete()).dots().without(merged.dots());
        if (lacked.isEmpty() && outdated.isEmpty()) return Optional.empty();
        return Optional.of(new Reply.Repaired(replica, key, lacked.list(), outdated.list()));
    }

    private void repaired(Spreading.Copies copies) {
        isConfirmed &= copies.areEnough();
        closeOne();
    }

    private void closeOne() {
        if (--open > 0) return;
        Session session = errand.session().havingRead(seen.gapless().without(lost));
        var found = new Reply.Found(items, next, List.copyOf(pages.keySet()), repairs, session);
        errand.end(isConfirmed ? found : Refusals.NOT_CONFIRMED);
    }
}
