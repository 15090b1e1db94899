package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Catch-up of a lagging node: requests chosen values in chunks from a node that has learned more. A
 * chosen value is the same everywhere, so this needs no ballot, and any node may be the source.
 *
 * <p>On a slow link a chunk takes long, and the source's other messages wait behind it. So silence
 * is no reason to ask again. A request is repeated only if another message from the source arrives
 * after the chunk was due.
 */
final class CatchUpClient {

    private record Source(NodeId id, long learned, long heardAtNanos) {}

    /**
     * A pending request for a chunk of chosen values.
     *
     * @param sinceNanos when the chunk was first requested; reset if that request was lost
     * @param dueNanos the chunk's deadline. The chunk counts as lost only if node {@code to} is
     *     heard from after the deadline, and the chunk has still not arrived
     */
    private record Request(NodeId to, long first, long sinceNanos, long dueNanos) {}

    /** The longest backoff after lost requests, in heartbeats. */
    private static final int BACKOFF_HEARTBEATS_MAX = 16;

    /** The longest wait for a chunk, however slow the last one was. */
    private static final long WAIT_NANOS_MAX = 10_000_000_000L;

    private final Roles roles;
    private final PaxosContext context;
    private final Learner learner;
    private Optional<Source> source = Optional.empty();
    private Optional<Request> request = Optional.empty();

    /** The timeout for a chunk of catch-up values: twice the time that the last chunk took. */
    private long waitNanos;

    CatchUpClient(Roles roles) {
        this.roles = roles;
        context = roles.context();
        learner = roles.learner();
    }

    /**
     * Handles a peer's reported commit index. If the peer is ahead, it becomes the node to catch up
     * from, unless another one already serves that purpose.
     */
    void learnedReported(NodeId node, long learned) {
        if (isSource(node) || (learned > learner.learned() && !hasSource()))
            source = Optional.of(new Source(node, learned, context.nowNanos()));
    }

    /** Stops catching up from a node whose connection has closed. */
    void connectionClosed(NodeId node) {
        if (!isSource(node)) return;
        source = Optional.empty();
        request = Optional.empty();
    }

    private boolean isSource(NodeId node) {
        return source.isPresent() && source.get().id().equals(node);
    }

    private boolean isBehindSource() {
        return source.isPresent() && source.get().learned() > learner.learned();
    }

    private boolean hasSource() {
        long silenceNanosMax = Math.max(context.config.timeoutNanos(), waitNanos);
        return isBehindSource() && !context.isDue(source.get().heardAtNanos() + silenceNanosMax);
    }

    /** Adapts the timeout to how long the chunk that has just arrived took. */
    void chunkReceived() {
        if (request.isEmpty()) return;
        waitNanos = Math.min(2 * (context.nowNanos() - request.get().sinceNanos()), WAIT_NANOS_MAX);
    }

    /** The response's chosen values that directly follow this node's last learned slot. */
    List<Entry> newValues(Values response) {
        long next = learner.learned() + 1;
        if (response.values().isEmpty() || response.values().getFirst().index() > next)
            return List.of();
        return response.values().stream()
                .filter(value -> value.index() >= next && value.index() <= response.learned())
                .toList();
    }

    /**
     * Requests the next chunk of chosen values if a request is due. The requested range ends at
     * slot {@code lastLacking}, because this node probably has the values of later slots already.
     */
    void turnEnds(LongSupplier lastLacking) {
        long next = learner.learned() + 1;
        if (request.isPresent() && request.get().first() != next) request = Optional.empty();
        if (!isBehindSource()) waitNanos = 0;
        if (!isDue()) return;
        NodeId to = source.orElseThrow().id();
        long heartbeat = context.config.heartbeatNanos();
        long sinceNanos = context.nowNanos();
        long backoffNanos = Math.min(2 * waitNanos, BACKOFF_HEARTBEATS_MAX * heartbeat);
        if (request.isEmpty()) waitNanos = Math.max(waitNanos, heartbeat);
        else if (!request.get().to().equals(to)) sinceNanos = request.get().sinceNanos();
        else waitNanos = Math.max(waitNanos, backoffNanos);
        request = Optional.of(new Request(to, next, sinceNanos, context.nowNanos() + waitNanos));
        long last = Math.clamp(lastLacking.getAsLong(), next, source.get().learned());
        context.send(to, new Want(new SlotRange(next, last)));
    }

    void arm(Alarm alarm) {
        if (isDue()) alarm.atOnce();
    }

    private boolean isDue() {
        if (!hasSource() || roles.isCongested()) return false;
        return request.isEmpty()
                || !isSource(request.get().to())
                || source.get().heardAtNanos() - request.get().dueNanos() >= 0;
    }
}
