package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.command.ClusterVersion;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Forwards a write to its coordinator: this member if it can, or else another replica. Once a replica
 * has been sent the write, silence is no reason to try the next one, because the write would get
 * two dots. So a write goes only to a replica that has just answered, if need be to a probe.
 */
final class Forwarding {

    /** For this long after a response, a replica is sent writes without a probe. */
    private static final long TRUST_NANOS = 100_000_000;

    /** After this time the other replicas are probed too. */
    private static final long HEDGE_NANOS = 20_000_000;

    private final Site site;
    private final Map<Long, Attempt> probing = new LinkedHashMap<>();
    private final Map<Long, Attempt> sent = new LinkedHashMap<>();
    private final Map<NodeId, Long> answeredNanos = new TreeMap<>();

    Forwarding(Site site) {
        this.site = site;
    }

    void begin(Call.Write write, Dots context, Errand errand) {
        new Attempt(write, context, errand).next();
    }

    /** Takes a replica's response to a read, and tells whether that read was a probe. */
    boolean fetched(NodeId from, long id) {
        Attempt attempt = probing.get(id);
        if (attempt != null && attempt.candidates.contains(from)) {
            answeredNanos.put(from, site.agenda.nowNanos());
            attempt.endProbe();
            attempt.send(from);
        }
        return attempt != null;
    }

    void declined(NodeId from, long id) {
        Attempt attempt = probing.get(id);
        if (attempt == null || !attempt.candidates.remove(from)) return;
        distrust(from);
        attempt.endProbe();
        attempt.refused(Refusals.NOT_SERVING);
    }

    void answered(NodeId from, Message.Coordinated answer) {
        Attempt attempt = sent.remove(answer.id());
        if (attempt == null) return;
        attempt.deadline.cancel();
        if (answer.reply() instanceof Reply.Refused refusal && attempt.anotherMay(refusal)) {
            distrust(from);
            attempt.refused(refusal);
        } else {
            if (answer.reply() instanceof Reply.Done)
                answeredNanos.put(from, site.agenda.nowNanos());
            attempt.errand.end(answer.reply());
        }
    }

    private void distrust(NodeId replica) {
        answeredNanos.remove(replica);
        site.neighbours.doubt(replica);
    }

    private boolean isTrusted(NodeId replica) {
        answeredNanos.values().removeIf(then -> site.agenda.nowNanos() - then > TRUST_NANOS);
        return replica.equals(site.self) || answeredNanos.containsKey(replica);
    }

    private final class Attempt {
        private final Call.Write write;
        private final Dots context;
        private final Errand errand;
        private final List<NodeId> candidates = site.neighbours.alive(site.ring().replicas());
        private final Agenda.Timer again = site.agenda.timer();
        private final Agenda.Timer deadline = site.agenda.timer();
        private Optional<Reply.Refused> refusal = Optional.empty();
        private long probeId;

        Attempt(Call.Write write, Dots context, Errand errand) {
            this.write = write;
            this.context = context;
            this.errand = errand;
        }

        /** Whether the reason lies with the replica, and not with the write. */
        boolean anotherMay(Reply.Refused why) {
            return switch (why.reason()) {
                case TOO_FEW_REPLICAS, OVERLOADED, NO_SPACE, SHUTTING_DOWN -> true;
                case SIBLINGS_FULL -> !write.context().isEmpty();
                case INVALID, NOT_CONFIRMED, BEHIND, FUTURE_FLOOR -> false;
            };
        }

        /** Keeps the refusal that says the most, in case no other replica takes the write. */
        void refused(Reply.Refused why) {
            if (refusal.isEmpty() || !why.equals(Refusals.NOT_SERVING)) refusal = Optional.of(why);
            next();
        }

        void next() {
            if (candidates.isEmpty()) refuse();
            else if (isTrusted(candidates.getFirst())) send(candidates.getFirst());
            else probe();
        }

        private void refuse() {
            errand.end(refusal.orElseGet(() -> Refusals.tooFew(0, errand.quorum())));
        }

        /** A probe is a read of no keys. It may take half of the time that is left. */
        private void probe() {
            probeId = site.nextId();
            probing.put(probeId, this);
            var nothing = new Span(write.key(), write.key(), 1);
            var probe = new Message.Fetch(probeId, nothing, Dots.NONE);
            NodeId first = candidates.getFirst();
            site.send(first, probe);
            again.set(
                    HEDGE_NANOS,
                    () -> {
                        distrust(first);
                        probeAll(probe);
                    });
            deadline.set(
                    errand.nanosLeft(site.agenda) / 2,
                    () -> {
                        endProbe();
                        refuse();
                    });
        }

        private void probeAll(Message.Fetch probe) {
            candidates.forEach(replica -> site.send(replica, probe));
            again.set(Site.RESEND_NANOS, () -> probeAll(probe));
        }

        void endProbe() {
            probing.remove(probeId);
            again.cancel();
            deadline.cancel();
        }

        /** The coordinator gets nine tenths of the time, so that its receipt is back in time. */
        void send(NodeId to) {
            long left = errand.nanosLeft(site.agenda);
            if (left == 0) {
                errand.end(Refusals.EXPIRED);
                return;
            }
            long id = site.nextId();
            sent.put(id, this);
            candidates.remove(to);
            deadline.set(left, () -> giveUp(id, to));
            var message =
                    new Message.Coordinate(
                            id,
                            write.key(),
                            write.value(),
                            context,
                            errand.quorum(),
                            write.counting(),
                            left - left / 10,
                            errand.session(),
                            errand.sessionWaitNanos(),
                            !write.context().isEmpty());
            boolean readsTerms =
                    to.equals(site.self) || site.hasVersion(ClusterVersion.WITH_REPAIRS);
            site.send(to, readsTerms ? message : message.plain());
        }

        private void giveUp(long id, NodeId silent) {
            sent.remove(id);
            distrust(silent);
            String why = "the coordinator " + silent + " did not answer in time";
            errand.end(new Reply.Unknown(why, Optional.empty()));
        }
    }
}
