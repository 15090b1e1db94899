package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest.Write;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Forwards a write to its coordinator: this member if possible, or else another replica. After a
 * timeout the write cannot be retried elsewhere, because it could be applied twice. So the write
 * goes only to a replica that has just responded. If no replica has, the forwarder probes one
 * first.
 */
final class WriteForwarder {

    /** A replica that responded this recently is sent a write without a liveness probe first. */
    private static final long TRUST_NANOS = 100_000_000;

    /** The hedging delay: if the first replica has not answered a probe by then, all are probed. */
    private static final long HEDGE_NANOS = 20_000_000;

    /**
     * How long to wait for each other replica when a counter's delete is repeated there. The delete
     * is sent to every replica, because each keeps its own subtotal of the counter, which no other
     * replica can reduce.
     */
    private static final long REPEAT_NANOS_MAX = 400_000_000;

    private final RingContext ctx;
    private final Map<Long, Attempt> probing = new LinkedHashMap<>();
    private final Map<Long, Attempt> sent = new LinkedHashMap<>();
    private final Map<NodeId, Long> lastResponseNanos = new TreeMap<>();

    WriteForwarder(RingContext ctx) {
        this.ctx = ctx;
    }

    /**
     * Forwards a write.
     *
     * @param observed what the writer has read: the causal context, and the values that this write
     *     does not delete, such as a set's other elements
     */
    void begin(Write write, Row observed, CallContext callContext) {
        List<NodeId> replicas = ctx.peerSelector.alive(ctx.ring().replicas());
        boolean deletesCounter =
                write.mutation() instanceof Mutation.Delete
                        && ctx.ring().settings().conflict() == RingSettings.Conflict.COUNTER;
        if (!deletesCounter) {
            new Attempt(write, observed, replicas, callContext).next();
            return;
        }
        Consumer<RingReply> then =
                reply -> {
                    if (reply instanceof RingReply.Done done)
                        repeatAt(replicas, write, observed, done, callContext);
                    else callContext.complete(reply);
                };
        CallContext step =
                callContext.with(callContext.deadlineNanos(), callContext.session(), then);
        new Attempt(write, observed, replicas, step).next();
    }

    /**
     * Repeats a counter's delete at each other replica, because each replica must subtract the
     * deleted increments from its own subtotal ({@link RecentIncrements}). The delete has already
     * succeeded, so a failed or slow replica is skipped.
     */
    private void repeatAt(
            List<NodeId> others,
            Write delete,
            Row observed,
            RingReply.Done done,
            CallContext callContext) {
        long nanos = Math.min(REPEAT_NANOS_MAX, callContext.nanosLeft(ctx.timers) / 2);
        if (others.isEmpty() || nanos == 0) {
            callContext.complete(done);
            return;
        }
        List<NodeId> next = new ArrayList<>(List.of(others.removeFirst()));
        Consumer<RingReply> then =
                reply -> {
                    RingSession session =
                            reply instanceof RingReply.Done too ? too.session() : done.session();
                    var soFar = new RingReply.Done(done.receipt(), session, done.sum());
                    repeatAt(others, delete, observed, soFar, callContext);
                };
        CallContext step = callContext.with(ctx.timers.nowNanos() + nanos, done.session(), then);
        new Attempt(delete, observed, next, step).next();
    }

    /**
     * Handles a replica's read response. If the read was a liveness probe for a waiting write,
     * forwards the write to that replica. Returns whether it was such a probe.
     */
    boolean onFetched(NodeId from, long id) {
        Attempt attempt = probing.get(id);
        if (attempt != null && attempt.candidates.contains(from)) {
            lastResponseNanos.put(from, ctx.timers.nowNanos());
            attempt.endProbe();
            attempt.send(from);
        }
        return attempt != null;
    }

    void onDeclined(NodeId from, long id) {
        Attempt attempt = probing.get(id);
        if (attempt == null || !attempt.candidates.remove(from)) return;
        distrust(from);
        attempt.endProbe();
        attempt.refused(RingRefusals.NOT_SERVING);
    }

    void onCoordinated(NodeId from, RingMessage.Coordinated response) {
        Attempt attempt = sent.remove(response.id());
        if (attempt == null) return;
        attempt.deadline.cancel();
        if (response.reply() instanceof RingReply.Refused refusal
                && attempt.mayTryAnother(refusal)) {
            distrust(from);
            attempt.refused(refusal);
        } else {
            if (response.reply() instanceof RingReply.Done)
                lastResponseNanos.put(from, ctx.timers.nowNanos());
            attempt.callContext.complete(response.reply());
        }
    }

    private void distrust(NodeId replica) {
        lastResponseNanos.remove(replica);
        ctx.peerSelector.suspect(replica);
    }

    private boolean isTrusted(NodeId replica) {
        if (replica.equals(ctx.self)) return true;
        lastResponseNanos.values().removeIf(then -> ctx.timers.nowNanos() - then > TRUST_NANOS);
        return lastResponseNanos.containsKey(replica);
    }

    private final class Attempt {
        private final Write write;
        private final Row observed;
        private final CallContext callContext;
        private final List<NodeId> candidates;
        private final Timers.Timer retryTimer = ctx.timers.timer();
        private final Timers.Timer deadline = ctx.timers.timer();
        private Optional<RingReply.Refused> refusal = Optional.empty();
        private long probeId;

        /** The attempt removes each replica from {@code candidates} as it tries it. */
        Attempt(Write write, Row observed, List<NodeId> candidates, CallContext callContext) {
            this.candidates = candidates;
            this.write = write;
            this.observed = observed;
            this.callContext = callContext;
        }

        /** Whether a replica refused the write for a local reason, so another may accept it. */
        boolean mayTryAnother(RingReply.Refused why) {
            return switch (why.reason()) {
                case TOO_FEW_REPLICAS, OVERLOADED, NO_SPACE, SHUTTING_DOWN -> true;
                case SIBLINGS_FULL -> !write.context().isEmpty();
                case INVALID,
                        NOT_CONFIRMED,
                        BEHIND,
                        FUTURE_FLOOR,
                        UNSUPPORTED,
                        KEYSPACE_FULL,
                        TOO_LARGE,
                        OVERFLOW ->
                        false;
            };
        }

        /** Tries the next replica, and keeps the most informative refusal in case all refuse. */
        void refused(RingReply.Refused why) {
            if (refusal.isEmpty() || !why.equals(RingRefusals.NOT_SERVING))
                refusal = Optional.of(why);
            next();
        }

        void next() {
            if (candidates.isEmpty()) refuse();
            else if (isTrusted(candidates.getFirst())) send(candidates.getFirst());
            else probe();
        }

        private void refuse() {
            callContext.complete(
                    refusal.orElseGet(() -> RingRefusals.tooFew(0, callContext.quorum())));
        }

        /** Finds a live replica by sending an empty read. Takes at most half of the time left. */
        private void probe() {
            probeId = ctx.nextId();
            probing.put(probeId, this);
            var nothing = new ScanRange(write.key(), write.key(), 1);
            var probe = new RingMessage.Fetch(probeId, nothing, DotSet.NONE);
            NodeId first = candidates.getFirst();
            ctx.send(first, probe);
            retryTimer.set(
                    HEDGE_NANOS,
                    () -> {
                        distrust(first);
                        probeAll(probe);
                    });
            deadline.set(
                    callContext.nanosLeft(ctx.timers) / 2,
                    () -> {
                        endProbe();
                        refuse();
                    });
        }

        private void probeAll(RingMessage.Fetch probe) {
            candidates.forEach(replica -> ctx.send(replica, probe));
            retryTimer.set(RingContext.RESEND_NANOS, () -> probeAll(probe));
        }

        void endProbe() {
            probing.remove(probeId);
            retryTimer.cancel();
            deadline.cancel();
        }

        /** Forwards the write. The replica gets 90% of the time left; the rest is for the reply. */
        void send(NodeId to) {
            long left = callContext.nanosLeft(ctx.timers);
            if (left == 0) {
                callContext.complete(RingRefusals.EXPIRED);
                return;
            }
            long id = ctx.nextId();
            sent.put(id, this);
            candidates.remove(to);
            deadline.set(left, () -> giveUp(id, to));
            boolean usesDefaultW = write.options().quorum().isEmpty() && ctx.hasTypes();
            var message =
                    new RingMessage.Coordinate(
                            id,
                            write.key(),
                            write.mutation(),
                            observed,
                            usesDefaultW ? 0 : callContext.quorum(),
                            write.quorumMode(),
                            left - left / 10,
                            callContext.session(),
                            callContext.sessionWaitNanos(),
                            !write.context().isEmpty(),
                            callContext.needsContext() || !to.equals(ctx.self));
            boolean readsTerms =
                    to.equals(ctx.self)
                            || ctx.hasVersion(ClusterVersion.WITH_REPAIRS)
                            || ctx.hasTypes();
            ctx.send(to, readsTerms ? message : message.withoutOptions());
        }

        private void giveUp(long id, NodeId silent) {
            sent.remove(id);
            distrust(silent);
            String why = "the coordinator " + silent + " did not answer in time";
            callContext.complete(new RingReply.Unknown(why, Optional.empty()));
        }
    }
}
