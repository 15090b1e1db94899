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
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Validates client requests, and dispatches them to the read and write paths. */
final class RequestDispatcher {

    static final long TIMEOUT_NANOS_MAX = 5_000_000_000L;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    /**
     * The most runs of dots (ranges of write ids) in a session token. A real token has about one
     * per replica.
     */
    private static final int FLOOR_RUNS_MAX = 1_024;

    /** The largest value that members accept before {@link ClusterVersion#WITH_HIGHER_LIMITS}. */
    private static final int OLD_VALUE_BYTES_MAX = 1 << 20;

    private final RingContext ctx;
    private final ReadCoordinator readCoordinator;
    private final WriteForwarder forwarder;
    private final RepairCoordinator repairs;

    RequestDispatcher(
            RingContext ctx,
            ReadCoordinator readCoordinator,
            WriteForwarder forwarder,
            RepairCoordinator repairs) {
        this.repairs = repairs;
        this.ctx = ctx;
        this.readCoordinator = readCoordinator;
        this.forwarder = forwarder;
    }

    void handle(RingRequest call, Consumer<RingReply> callback) {
        RingSettings settings = ctx.ring().settings();
        int quorum =
                call.options()
                        .quorum()
                        .orElse(call instanceof RingRequest.Write ? settings.w() : settings.r());
        Optional<String> whyInvalid = whyInvalid(call, quorum);
        if (whyInvalid.isPresent()) {
            callback.accept(RingRefusals.invalid(whyInvalid.get()));
            return;
        }
        Optional<String> whyUnsupported =
                call instanceof RingRequest.Write write
                        ? whyUnsupported(write.mutation())
                        : Optional.empty();
        if (whyUnsupported.isPresent()) {
            callback.accept(RingRefusals.unsupported(whyUnsupported.get()));
            return;
        }
        long requested = call.options().timeoutNanos();
        long timeout = requested == 0 ? TIMEOUT_NANOS : Math.clamp(requested, 0, TIMEOUT_NANOS_MAX);
        long left = call instanceof RingRequest.Write ? ctx.nanosLeftOf(timeout) : timeout;
        RingRequest.Options options = call.options();
        var callContext =
                new CallContext(
                        quorum,
                        ctx.timers.nowNanos() + left,
                        options.session(),
                        options.sessionWaitNanos(),
                        reply -> {
                            if (RingRefusals.ALTERED.equals(reply)) handle(call, callback);
                            else callback.accept(reply);
                        });
        switch (call) {
            case RingRequest.Get get -> readCoordinator.get(get.key(), get.repair(), callContext);
            case RingRequest.Range range -> {
                int rowsMax = range.limit() == 0 ? Integer.MAX_VALUE : range.limit();
                readCoordinator.range(
                        new ScanRange(range.from(), range.to(), rowsMax),
                        range.repair(),
                        callContext);
            }
            case RingRequest.Write write -> {
                if (left == 0) callContext.complete(RingRefusals.EXPIRED);
                else if (!write.context().isEmpty()) write(write, write.context(), callContext);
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
            String name = call instanceof RingRequest.Write ? "w" : "r";
            return Optional.of(name + " must be 1 to " + copies + ", not " + quorum);
        }
        if (call instanceof RingRequest.Range range && range.limit() < 0) {
            return Optional.of("the limit is negative");
        }
        if (call instanceof RingRequest.Write write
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
            return Optional.of(
                    needsVersion("a value of more than 1 MiB", ClusterVersion.WITH_HIGHER_LIMITS));
        return mutation.isPlain() || ctx.hasTypes()
                ? Optional.empty()
                : Optional.of(
                        needsVersion(
                                "a time to live in a quorum keyspace",
                                ClusterVersion.WITH_RING_TYPES));
    }

    private static String needsVersion(String what, int version) {
        return what
                + " needs cluster version "
                + version
                + ", which comes when all members are upgraded and connected";
    }

    private void write(RingRequest.Write write, Bytes signedContext, CallContext callContext) {
        Optional<DotSet> context = ctx.signer.verify(write.key(), signedContext);
        if (context.isPresent())
            forwarder.begin(write, new Row(List.of(), context.get()), callContext);
        else
            callContext.complete(
                    RingRefusals.invalid("the context was not given for this key and keyspace"));
    }

    /**
     * Reads from a quorum before writing. The coordinator alone may lack a value, and would then
     * delete nothing; or it may have missed a counter's delete, and would add to the old count.
     */
    private void readAndWrite(RingRequest.Write write, CallContext callContext) {
        Consumer<RingReply> then =
                reply -> {
                    if (reply instanceof RingReply.Found found)
                        forwarder.begin(
                                write,
                                found.items().getFirst().row().filter(staying(write.mutation())),
                                callContext);
                    else callContext.complete(reply);
                };
        handle(write.read(ctx.ring().settings()), then);
    }

    private static Predicate<Sibling> staying(Mutation mutation) {
        if (mutation instanceof Mutation.Remove(Bytes element)) return Sets.isOf(element).negate();
        return _ -> mutation instanceof Mutation.Increment;
    }
}
