package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves the requests of peers that read or merge rows. Only durable rows leave this member. */
final class Serving {

    private final Site site;
    private final Merging merging;
    private final Scrubbing scrubbing;
    private final Shutdown shutdown;

    Serving(Site site, Merging merging, Scrubbing scrubbing, Shutdown shutdown) {
        this.site = site;
        this.merging = merging;
        this.scrubbing = scrubbing;
        this.shutdown = shutdown;
    }

    /** A joining replica takes the row too, but does not count toward W. */
    void merge(NodeId from, Message.Merge merge) {
        if (!site.takesRows() && !(addsNoValue(merge.row()) && site.takesDeletes())) return;
        Merging.Result result = merging.merge(merge.key(), merge.row(), Dots.NONE);
        if (result == Merging.Result.TOO_LARGE || !site.is(Condition.SERVING)) return;
        var merged = new Message.Merged(merge.id());
        site.draft.onceKept(() -> site.send(from, merged));
    }

    private boolean addsNoValue(Row row) {
        return row.values().stream()
                .allMatch(value -> site.draft.clock().seen().covers(value.dot()));
    }

    void fetch(NodeId from, Message.Fetch fetch) {
        if (site.is(Condition.SERVING) && (!shutdown.isBegun() || from.equals(site.self))) {
            shutdown.answered(from);
            Dots lost = clock().lost(fetch.demand());
            site.send(from, new Message.Fetched(fetch.id(), page(fetch.span()), lost));
        } else {
            site.send(from, new Message.Declined(fetch.id()));
        }
    }

    void pull(NodeId from, Dots wanted) {
        if (!site.isSound()) return;
        SortedMap<Dot, Bytes> changes = new TreeMap<>();
        SortedMap<Bytes, Row> rows = new TreeMap<>();
        var allowance = new Allowance(site.limits);
        for (var change : site.stored.changes(wanted.within(clock().listed())).entrySet()) {
            Bytes key = change.getValue();
            Row row = rows.containsKey(key) ? Row.NONE : site.stored.row(key);
            if (!allowance.takes(2 * key.size() + row.bytes())) break;
            changes.put(change.getKey(), key);
            rows.putIfAbsent(key, row);
        }
        var page = new Page(rows, Optional.empty(), clock().seen());
        site.send(from, new Message.Missing(changes, page, wanted.within(clock().closed())));
    }

    /** A full sync would spread every vanished row as a delete, so a scrub comes first. */
    void walk(NodeId from, Message.Walk walk) {
        if (!site.isSound() || !site.peers().contains(from)) return;
        if (walk.from().isEmpty() && !scrubbing.isFresh()) {
            scrubbing.scrubFor(from, () -> walk(from, walk));
        } else {
            Page page = page(Span.between(walk.from(), Optional.empty()));
            site.send(from, new Message.Walked(walk.id(), page, clock().closed()));
        }
    }

    private Page page(Span span) {
        return site.stored.page(span, clock().seen());
    }

    private Clock clock() {
        return site.draft.shown().clock();
    }
}
