package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Coordinates quorum reads: gathers the pages of R replicas, and of more if a session demands it. It needs no rows of its
 * own, so any member can do it.
 */
final class Reading {

    /** After this time a read asks the other replicas too. */
    private static final long HEDGE_NANOS = 20_000_000;

    private final Site site;
    private final Spreading spreading;
    private final Map<Long, Read> reads = new LinkedHashMap<>();

    /** A moving average of the size of pages. A read reserves that much before it asks. */
    private long usualPageBytes;

    Reading(Site site, Spreading spreading) {
        this.site = site;
        this.spreading = spreading;
    }

    void get(Bytes key, Call.Repair repair, Errand errand) {
        new Read(Span.of(key), repair, errand, merged -> merged.answerGet(key)).begin();
    }

    void range(Span span, Call.Repair repair, Errand errand) {
        new Read(span, repair, errand, merged -> merged.answerRange(span.rowsMax())).begin();
    }

    void fetched(NodeId from, Message.Fetched answer) {
        usualPageBytes += (answer.page().bytes() - usualPageBytes) / 8;
        Read read = reads.get(answer.id());
        if (read != null) read.take(from, answer);
    }

    void declined(NodeId from, long id) {
        Read read = reads.get(id);
        if (read != null && read.declined.add(from)) read.ask(Integer.MAX_VALUE);
    }

    private final class Read {
        private final Message.Fetch fetch;
        private final Call.Repair repair;
        private final Errand errand;
        private final Consumer<Repairing> then;
        private final SortedMap<NodeId, Page> pages = new TreeMap<>();
        private final Set<NodeId> asked = new TreeSet<>();
        private final Set<NodeId> declined = new TreeSet<>();
        private final Agenda.Timer again = site.agenda.timer();
        private final Agenda.Timer deadline = site.agenda.timer();
        private Dots lost = Dots.NONE;
        private long heldBytes;
        private long pauseNanos = Site.RESEND_NANOS;
        private boolean isBehind;

        Read(Span span, Call.Repair repair, Errand errand, Consumer<Repairing> then) {
            this.fetch = new Message.Fetch(site.nextId(), span, errand.session().demandOfRead());
            this.repair = repair;
            this.errand = errand;
            this.then = then;
        }

        void begin() {
            reads.put(fetch.id(), this);
            deadline.set(
                    errand.nanosLeft(site.agenda),
                    () -> refuse(Refusals.tooFew(pages.size(), errand.quorum())));
            again.set(HEDGE_NANOS, this::askAgain);
            if (site.holdsTooMuch()) {
                refuse(Refusals.OVERLOADED);
            } else {
                hold(usualPageBytes * errand.quorum());
                ask(errand.quorum());
            }
        }

        /** Ensures that so many replicas have been asked. */
        void ask(int count) {
            List<NodeId> able = site.neighbours.alive(site.ring().replicas());
            able.removeAll(declined);
            if (able.size() < errand.quorum()) {
                refuse(Refusals.tooFew(able.size(), errand.quorum()));
                return;
            }
            for (NodeId replica : able) {
                if (asked.size() < count && asked.add(replica)) site.send(replica, fetch);
            }
        }

        private void askAgain() {
            asked.removeAll(pages.keySet());
            asked.forEach(site.neighbours::doubt);
            asked.clear();
            if (!isBehind) asked.addAll(pages.keySet());
            again.set(pauseNanos, this::askAgain);
            if (!isBehind) pauseNanos *= 2;
            ask(Integer.MAX_VALUE);
        }

        void take(NodeId from, Message.Fetched answer) {
            pages.put(from, answer.page());
            pages.keySet().retainAll(site.ring().replicas());
            lost = lost.with(answer.lost());
            Dots seen = Dots.NONE;
            long bytes = 0;
            for (Page page : pages.values()) {
                seen = seen.with(page.seen());
                bytes += page.bytes();
            }
            boolean hasGrown = bytes > heldBytes;
            if (hasGrown) hold(bytes);
            boolean hasQuorum = pages.size() >= errand.quorum();
            if (fetch.demand().meets(lost)) {
                refuse(Refusals.LOST);
            } else if (hasQuorum && seen.covers(fetch.demand())) {
                end();
                then.accept(new Repairing(site, spreading, repair, errand, pages, lost));
            } else if (hasGrown && site.holdsTooMuch()) {
                refuse(Refusals.OVERLOADED);
            } else if (hasQuorum && !isBehind) {
                awaitDemand();
            }
        }

        private void awaitDemand() {
            isBehind = true;
            deadline.set(errand.sessionNanosLeft(site.agenda), () -> refuse(Refusals.BEHIND));
            ask(Integer.MAX_VALUE);
        }

        private void hold(long bytes) {
            site.hold(bytes - heldBytes);
            heldBytes = bytes;
        }

        private void refuse(Reply.Refused why) {
            end();
            errand.end(why);
        }

        private void end() {
            reads.remove(fetch.id());
            hold(0);
            again.cancel();
            deadline.cancel();
        }
    }
}
