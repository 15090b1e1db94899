package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the coordinator of a write: this member if it can, or else another replica. Silence is
 * never a reason to try the next one, because the write would get two dots.
 */
final class Forwarding {

    private record Attempt(
            Call.Write write,
            Dots context,
            Errand errand,
            List<NodeId> candidates,
            Agenda.Timer deadline) {}

    private final Site site;
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();

    Forwarding(Site site) {
        this.site = site;
    }

    void begin(Call.Write write, Dots context, Errand errand) {
        List<NodeId> candidates = site.neighbours.alive(site.ring().replicas());
        if (candidates.isEmpty()) errand.end(Refusals.tooFew(0, errand.quorum()));
        else ask(new Attempt(write, context, errand, candidates, site.agenda.timer()));
    }

    /** The coordinator gets nine tenths of the time, so that its receipt is back before the end. */
    private void ask(Attempt attempt) {
        long id = site.nextId();
        Call.Write write = attempt.write;
        Errand errand = attempt.errand;
        long left = errand.nanosLeft(site.agenda);
        attempts.put(id, attempt);
        attempt.deadline.set(left, () -> giveUp(attempts.remove(id)));
        site.send(
                attempt.candidates.getFirst(),
                new Message.Coordinate(
                        id,
                        write.key(),
                        write.value(),
                        attempt.context,
                        errand.quorum(),
                        write.counting(),
                        left - left / 10,
                        errand.session()));
    }

    private void giveUp(Attempt attempt) {
        NodeId silent = attempt.candidates.removeFirst();
        site.neighbours.doubt(silent);
        String why = "the coordinator " + silent + " did not answer in time";
        attempt.errand.end(new Reply.Unknown(why, Optional.empty()));
    }

    void answered(Message.Coordinated answer) {
        Attempt attempt = attempts.remove(answer.id());
        if (attempt == null) return;
        attempt.deadline.cancel();
        attempt.candidates.removeFirst();
        Reply reply = answer.reply();
        boolean anotherMay = reply.equals(Refusals.NOT_SERVING) || reply.equals(Refusals.NO_SPACE);
        if (anotherMay && !attempt.candidates.isEmpty()) ask(attempt);
        else attempt.errand.end(reply);
    }
}
