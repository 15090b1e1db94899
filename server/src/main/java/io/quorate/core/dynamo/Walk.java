package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Anti-entropy by keys, a full sync (a "walk" in messages and metrics): merges all rows of one peer in key order, including those that it lacks,
 * and then takes the clock that the peer had at the start. Nothing is overwritten, because this
 * replica may have the only copy of a write.
 */
final class Walk {

    /** How often a page is asked for before the full sync is given up. */
    private static final int TRIES_MAX = 6;

    enum End {
        COMPLETE,
        GIVEN_UP
    }

    private final Site site;
    private final Merging merging;
    private final NodeId peer;
    private final Consumer<End> then;
    private final Agenda.Timer again;
    private Message.Walk question;
    private Dots seenAtStart = Dots.NONE;
    private boolean isOver;

    Walk(Site site, Merging merging, NodeId peer, Consumer<End> then) {
        this.site = site;
        this.merging = merging;
        this.peer = peer;
        this.then = then;
        this.again = site.agenda.timer();
        continueAt(Bytes.EMPTY);
    }

    NodeId peer() {
        return peer;
    }

    private void continueAt(Bytes key) {
        again.cancel();
        question = new Message.Walk(site.nextId(), key);
        site.draft.onceKept(() -> ask(1));
    }

    private void ask(int tries) {
        if (isOver) return;
        site.send(peer, question);
        again.set(
                tries * Site.RESEND_NANOS, tries < TRIES_MAX ? () -> ask(tries + 1) : this::giveUp);
    }

    void take(Message.Walked answer) {
        if (answer.id() != question.id() || !site.takesRows()) return;
        Page theirs = answer.page();
        if (question.from().isEmpty()) seenAtStart = theirs.seen();
        merging.walked(seenAtStart, question.from());
        List<Page> both = List.of(theirs, site.draft.page(question.from(), theirs.next()));
        Optional<Bytes> next = Page.end(both);
        boolean hasForgotten = !theirs.seen().covers(seenAtStart);
        if (hasForgotten || !merges(Page.keys(both), theirs)) {
            giveUp();
        } else if (next.isPresent()) {
            merging.walked(seenAtStart, next.get());
            continueAt(next.get());
        } else {
            merging.setClock(site.draft.clock().closing(answer.closed()).seeing(seenAtStart));
            site.count(RingStatus.Count.WALKS);
            end(End.COMPLETE);
        }
    }

    private boolean merges(Set<Bytes> keys, Page theirs) {
        for (Bytes key : keys) {
            Merging.Result result = merging.merge(key, theirs.filled(key), Dots.NONE);
            if (result == Merging.Result.TOO_LARGE) return false;
            if (result == Merging.Result.CHANGED) site.count(RingStatus.Count.ROWS_PULLED);
        }
        return true;
    }

    void giveUp() {
        end(End.GIVEN_UP);
    }

    private void end(End how) {
        isOver = true;
        again.cancel();
        merging.walked(Dots.NONE, Bytes.EMPTY);
        then.accept(how);
    }
}
