package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.Optional;
import java.util.function.Consumer;

/** Validates client requests, and dispatches them to the read and write paths. */
final class RequestDispatcher {

    static final long TIMEOUT_NANOS_MAX = 5_000_000_000L;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    /** A real floor has about one run for each replica. */
    private static final int FLOOR_RUNS_MAX = 1_024;

    private final RingContext ctx;
    private final ReadCoordinator readCoordinator;
    private final WriteForwarder forwarder;

    RequestDispatcher(RingContext ctx, ReadCoordinator readCoordinator, WriteForwarder forwarder) {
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
                        callback);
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
                else if (write.value().isPresent())
                    forwarder.begin(write, DotSet.NONE, callContext);
                else readAndDelete(write, callContext);
            }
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
        RingSession session = call.options().session();
        boolean isHuge = session.read().runCount() + session.written().runCount() > FLOOR_RUNS_MAX;
        return isHuge ? Optional.of("the session's token is too large") : Optional.empty();
    }

    private void write(RingRequest.Write write, Bytes signedContext, CallContext callContext) {
        Optional<DotSet> context = ctx.signer.verify(write.key(), signedContext);
        if (context.isPresent()) forwarder.begin(write, context.get(), callContext);
        else
            callContext.complete(
                    RingRefusals.invalid("the context was not given for this key and keyspace"));
    }

    /** The coordinator alone may not have the value yet, and would then delete nothing. */
    private void readAndDelete(RingRequest.Write delete, CallContext callContext) {
        Consumer<RingReply> then =
                reply -> {
                    if (reply instanceof RingReply.Found found)
                        write(delete, found.items().getFirst().context(), callContext);
                    else callContext.complete(reply);
                };
        handle(delete.read(ctx.ring().settings()), then);
    }
}
