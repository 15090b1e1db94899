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
 * Catch-up of a lagging node: requests chosen values in chunks from a node that has learned more. A chosen value is the
 * same everywhere, so this needs no ballot, and any node may be the source.
 *
 * <p>On a slow link a chunk takes long, and the source's other messages wait behind it. So silence
 * is no reason to ask again. A request is repeated only if another message from the source arrives after the chunk was due.
 */
final class CatchUp {

    private record Teacher(NodeId id, long learned, long heardAtNanos) {}

    /**
     * @param sinceNanos when the chunk was first requested, unless that request was lost
     * @param dueNanos whatever comes from the source after this time has overtaken the chunk
     */
    private record Request(NodeId to, long first, long sinceNanos, long dueNanos) {}

    /** Lost requests make the wait grow up to so many heartbeats. */
    private static final int BACKOFF_HEARTBEATS_MAX = 16;

    /** The longest wait for a chunk, however slow the last one was. */
    private static final long WAIT_NANOS_MAX = 10_000_000_000L;

    private final Roles roles;
    private final Seat seat;
    private final Learner learner;
    private Optional<Teacher> teacher = Optional.empty();
    private Optional<Request> request = Optional.empty();

    /** How long a chunk may take: twice as long as the last one. */
    private long waitNanos;

    CatchUp(Roles roles) {
        this.roles = roles;
        seat = roles.seat();
        learner = roles.learner();
    }

    /** A node has reported how far it has learned. A source that is still of use stays. */
    void heard(NodeId node, long learned) {
        if (isTeacher(node) || (learned > learner.learned() && !hasTeacher()))
            teacher = Optional.of(new Teacher(node, learned, seat.nowNanos()));
    }

    /** What was in flight from this node is lost. */
    void connectionClosed(NodeId node) {
        if (!isTeacher(node)) return;
        teacher = Optional.empty();
        request = Optional.empty();
    }

    private boolean isTeacher(NodeId node) {
        return teacher.isPresent() && teacher.get().id().equals(node);
    }

    private boolean isBehindTeacher() {
        return teacher.isPresent() && teacher.get().learned() > learner.learned();
    }

    private boolean hasTeacher() {
        long silenceNanosMax = Math.max(seat.config.timeoutNanos(), waitNanos);
        return isBehindTeacher() && !seat.hasCome(teacher.get().heardAtNanos() + silenceNanosMax);
    }

    /** A chunk with new values has arrived. */
    void answered() {
        request.ifPresent(
                it ->
                        waitNanos =
                                Math.min(2 * (seat.nowNanos() - it.sinceNanos()), WAIT_NANOS_MAX));
    }

    /** The chosen values in a response that continue what this node has learned. */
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
        if (request.isPresent() && request.get().first() != next) request = Optional.empty();
        if (!isBehindTeacher()) waitNanos = 0;
        if (!isDue()) return;
        NodeId to = teacher.orElseThrow().id();
        long heartbeat = seat.config.heartbeatNanos();
        long sinceNanos = seat.nowNanos();
        if (request.isEmpty()) waitNanos = Math.max(waitNanos, heartbeat);
        else if (!request.get().to().equals(to)) sinceNanos = request.get().sinceNanos();
        else
            waitNanos =
                    Math.max(
                            waitNanos, Math.min(2 * waitNanos, BACKOFF_HEARTBEATS_MAX * heartbeat));
        request = Optional.of(new Request(to, next, sinceNanos, seat.nowNanos() + waitNanos));
        long last = Math.clamp(lastLacking.getAsLong(), next, teacher.get().learned());
        seat.send(to, new Want(new Span(next, last)));
    }

    void arm(Alarm alarm) {
        if (isDue()) alarm.atOnce();
    }

    private boolean isDue() {
        if (!hasTeacher() || roles.isCongested()) return false;
        return request.isEmpty()
                || !isTeacher(request.get().to())
                || teacher.get().heardAtNanos() - request.get().dueNanos() >= 0;
    }
}
