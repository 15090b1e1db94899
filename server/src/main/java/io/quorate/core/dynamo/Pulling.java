package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Anti-entropy by dots: gets the rows of the writes that a peer has reported and this replica
 * lacks. One page is in flight at a time, and the next is asked for when it is synced.
 */
final class Pulling {

    private final Site site;
    private final Merging merging;
    private final Comparing comparing;
    private final Agenda.Timer patience;

    /** Writes whose rows were too large. They wait for the next tick, and let the others pass. */
    private Dots postponed = Dots.NONE;

    private int turn;

    Pulling(Site site, Merging merging, Comparing comparing) {
        this.site = site;
        this.merging = merging;
        this.comparing = comparing;
        this.patience = site.agenda.timer();
    }

    boolean isBusy() {
        return patience.isSet();
    }

    void beat() {
        postponed = Dots.NONE;
    }

    /** Asks the next peer that has something, unless a page is in flight. */
    void look() {
        if (isBusy() || !site.is(Condition.SERVING) || !site.takesEdits()) return;
        List<NodeId> peers = site.peers();
        Collections.rotate(peers, turn++);
        for (NodeId peer : peers) {
            Dots offered =
                    comparing
                            .of(peer)
                            .map(its -> its.seen().without(its.unlisted()))
                            .orElse(Dots.NONE);
            Dots wanted = offered.without(site.draft.clock().seen()).without(postponed);
            if (wanted.isEmpty()) continue;
            site.send(peer, new Message.Pull(wanted));
            patience.set(Site.BEAT_NANOS / 2, () -> giveUp(peer));
            return;
        }
    }

    private void giveUp(NodeId peer) {
        comparing.forget(peer);
        look();
    }

    /** A page is valid whenever it arrives, so a late one is merged too. */
    void take(NodeId from, Message.Missing missing) {
        if (!site.takesRows()) return;
        SortedMap<Bytes, Dots> writes = new TreeMap<>();
        missing.changes().forEach((dot, key) -> writes.merge(key, Dots.of(dot), Dots::with));
        site.forAPage(
                writes.keySet(), key -> merge(key, missing.page().filled(key), writes.get(key)));
        merging.setClock(site.draft.clock().closing(missing.closed()));
        if (writes.isEmpty() && missing.closed().isEmpty()) comparing.forget(from);
        patience.cancel();
        site.draft.onceKept(this::look);
    }

    private void merge(Bytes key, Row row, Dots writes) {
        switch (merging.merge(key, row, writes)) {
            case CHANGED -> site.count(RingStatus.Count.ROWS_PULLED);
            case TOO_LARGE -> postponed = postponed.with(writes);
            case UNCHANGED -> {}
        }
    }
}
