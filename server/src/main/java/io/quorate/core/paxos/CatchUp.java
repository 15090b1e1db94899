package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.PaxosMessage.Values;
import io.quorate.core.paxos.PaxosMessage.Want;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Asks a node that has learned more for the chosen values, piece by piece. A chosen value is the
 * same everywhere, so this needs no ballot, and any node may be the teacher.
 */
final class CatchUp {

    private record Teacher(NodeId id, long learned, long heardAtNanos) {}

    private final Roles roles;
    private final Seat seat;
    private final Learner learner;
    private final Retry retry;
    private Optional<Teacher> teacher = Optional.empty();
    private long askedFrom;

    CatchUp(Roles roles) {
        this.roles = roles;
        seat = roles.seat();
        learner = roles.learner();
        retry = new Retry(seat);
    }

    /** A node has said how far it has learned. A teacher that is still of use stays. */
    void heard(NodeId node, long learned) {
        if (teacher.isEmpty() || !teacher.get().id().equals(node)) {
            if (learned <= learner.learned() || hasTeacher()) return;
            retry.reset();
        }
        teacher = Optional.of(new Teacher(node, learned, seat.nowNanos()));
    }

    private boolean hasTeacher() {
        return teacher.isPresent()
                && teacher.get().learned() > learner.learned()
                && seat.isRecent(teacher.get().heardAtNanos());
    }

    /** The chosen values in an answer that continue what this node has learned. */
    List<Entry> news(Values answer) {
        long next = learner.learned() + 1;
        if (answer.values().isEmpty() || answer.values().getFirst().index() > next)
            return List.of();
        return answer.values().stream()
                .filter(value -> value.index() >= next && value.index() <= answer.learned())
                .toList();
    }

    /**
     * @param lastLacking the slot after which the node expects to hold the chosen values already
     */
    void turnEnds(LongSupplier lastLacking) {
        long next = learner.learned() + 1;
        if (next != askedFrom) retry.reset();
        if (!wants() || !retry.attempt()) return;
        askedFrom = next;
        long last = Math.clamp(lastLacking.getAsLong(), next, teacher.get().learned());
        seat.send(teacher.get().id(), new Want(new Span(next, last)));
    }

    void arm(Alarm alarm) {
        if (wants()) retry.arm(alarm);
    }

    private boolean wants() {
        return hasTeacher() && !roles.isCongested();
    }
}
