package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingRequest.Write;
import io.quorate.core.dynamo.api.RingSession;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Validates client requests, and dispatches them to the read and write paths. */
record RequestDispatcher(
        RingContext ctx,
        ReplicaBootstrap bootstrap,
        ReadCoordinator reads,
        WriteForwarder forwarder,
        RepairCoordinator repairs) {

    static final long TIMEOUT_NANOS_MAX = 5_000_000_000L;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    /** The most ranges of write ids in a session token. A typical token has one per replica. */
    private static final int FLOOR_RUNS_MAX = 1_024;

    /** The largest value that members accept before {@link ClusterVersion#WITH_HIGHER_LIMITS}. */
    private static final int OLD_VALUE_BYTES_MAX = 1 << 20;

    void handle(RingRequest call, Consumer<RingReply> callback) {
        RingSettings settings = ctx.ring().settings();
        RingRequest.Options options = call.options();
        int quorum = options.quorum().orElse(call instanceof Write ? settings.w() : settings.r());
        Optional<RingReply> refusal = whyInvalid(call, quorum).map(RingRefusals::invalid);
        if (refusal.isEmpty() && call instanceof Write write)
            refusal = whyUnsupported(write.mutation()).map(RingRefusals::unsupported);
        if (refusal.isEmpty() && bootstrap.awaitsRecovery())
            refusal = Optional.of(RingRefusals.INCOMPLETE);
        if (refusal.isPresent()) {
            callback.accept(refusal.get());
            return;
        }
        long requested = options.timeoutNanos();
        long timeout = requested == 0 ? TIMEOUT_NANOS : Math.clamp(requested, 0, TIMEOUT_NANOS_MAX);
        long left = call instanceof Write ? ctx.nanosLeftOf(timeout) : timeout;
        Consumer<RingReply> then =
                reply -> {
                    if (RingRefusals.ALTERED.equals(reply)) handle(call, callback);
                    else callback.accept(reply);
                };
        long deadline = ctx.timers.nowNanos() + left;
        RingSession session = options.session();
        long waitNanos = options.sessionWaitNanos();
        var callContext =
                new CallContext(quorum, deadline, session, waitNanos, options.needsContext(), then);
        switch (call) {
            case RingRequest.Get get -> reads.get(get, callContext);
            case RingRequest.Range range -> reads.range(range, callContext);
            case Write write -> {
                if (left == 0) callContext.complete(RingRefusals.EXPIRED);
                else if (!write.context().isEmpty()) writeWithContext(write, callContext);
                else if (write.mutation() instanceof Mutation.Put
                        || write.mutation() instanceof Mutation.Add)
                    forwarder.begin(write, Row.NONE, callContext);
                else readAndWrite(write, callContext);
            }
            case RingRequest.Repair _ -> repairs.begin(callContext);
        }
    }

    private Optional<String> whyInvalid(RingRequest call, int quorum) {
        int copies = ctx.ring().settings().copies();
        if (quorum < 1 || quorum > copies) {
            String name = call instanceof Write ? "w" : "r";
            return Optional.of(name + " must be 1 to " + copies + ", not " + quorum);
        }
        if (call instanceof RingRequest.Range range && range.limit() < 0) {
            return Optional.of("the limit is negative");
        }
        if (call instanceof Write write
                && !write.context().isEmpty()
                && !(write.mutation() instanceof Mutation.Put
                        || write.mutation() instanceof Mutation.Delete))
            return Optional.of("an update of a counter or a set takes no context");
        RingSession session = call.options().session();
        boolean isHuge = session.read().runCount() + session.written().runCount() > FLOOR_RUNS_MAX;
        return isHuge ? Optional.of("the session's token is too large") : Optional.empty();
    }

    private Optional<String> whyUnsupported(Mutation mutation) {
        RingSettings.Conflict type = ctx.ring().settings().conflict();
        boolean fits =
                switch (mutation) {
                    case Mutation.Delete _ -> true;
                    case Mutation.Put _ -> !type.isDataType();
                    case Mutation.Increment _ -> type == RingSettings.Conflict.COUNTER;
                    case Mutation.Add _, Mutation.Remove _ -> type == RingSettings.Conflict.SET;
                    case Mutation.Expire _ -> false;
                };
        if (!fits) {
            return Optional.of(
                    switch (type) {
                        case COUNTER -> "this keyspace holds counters: increment or delete them";
                        case SET ->
                                "this keyspace holds sets: add or remove elements, or delete them";
                        case SIBLINGS, LAST_WRITER_WINS ->
                                "this quorum keyspace holds plain values: create one for"
                                        + " counters or for sets";
                    });
        }
        if (mutation instanceof Mutation.Put put
                && put.value().size() > OLD_VALUE_BYTES_MAX
                && !ctx.hasVersion(ClusterVersion.WITH_HIGHER_LIMITS))
            return needsVersion("a value of more than 1 MiB", ClusterVersion.WITH_HIGHER_LIMITS);
        if (mutation.isPlain() || ctx.hasTypes()) return Optional.empty();
        return needsVersion("a time to live in a quorum keyspace", ClusterVersion.WITH_RING_TYPES);
    }

    private static Optional<String> needsVersion(String what, int version) {
        String when = ", which comes when all members are upgraded and connected";
        return Optional.of(what + " needs cluster version " + version + when);
    }

    private void writeWithContext(Write write, CallContext callContext) {
        Optional<DotSet> context = ctx.signer.verify(write.key(), write.context());
        if (context.isPresent())
            forwarder.begin(write, new Row(List.of(), context.get()), callContext);
        else
            callContext.complete(
                    RingRefusals.invalid("the context was not given for this key and keyspace"));
    }

    /**
     * Reads from a quorum before a delete, a set removal or an increment. Without this read, a
     * coordinator that lacks the value would delete nothing. And a coordinator that has missed a
     * counter's delete would add to the old count.
     */
    private void readAndWrite(Write write, CallContext callContext) {
        Consumer<RingReply> then =
                reply -> {
                    if (reply instanceof RingReply.Found found) {
                        Row read = found.items().getFirst().row();
                        forwarder.begin(write, read.filter(staying(write.mutation())), callContext);
                    } else callContext.complete(reply);
                };
        handle(write.read(ctx.ring().settings()), then);
    }

    private static Predicate<Sibling> staying(Mutation mutation) {
        if (mutation instanceof Mutation.Remove(Bytes element)) return Sets.isOf(element).negate();
        return _ -> mutation instanceof Mutation.Increment;
    }
}
