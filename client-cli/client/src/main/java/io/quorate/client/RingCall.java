package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.ClientCall;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.internal.call.Authenticator;
import io.quorate.client.internal.call.KvMethod;
import io.quorate.client.internal.call.RingBatch;
import io.quorate.client.internal.call.RingBatches;
import io.quorate.client.internal.call.UnaryCall;
import io.quorate.client.internal.net.Link;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.PipelineResult;

import java.util.Optional;

/**
 * A put, delete, update or get in a quorum keyspace. Each attempt tells the server how much time is
 * left until the call's deadline.
 */
final class RingCall<Q extends MessageLite, R> extends UnaryCall<Q, R> {

    private final CallInGroup leg;
    private final KvMethod<Q, R> verb;
    private final RequestOptions options;
    private final Completion<?> caller;
    private final boolean mayShare;
    private Optional<Header> receipt = Optional.empty();
    private boolean wasSent;

    RingCall(
            CallInGroup leg,
            CallKind kind,
            KvMethod<Q, R> verb,
            Q request,
            RequestOptions options,
            ResponseDecoder<R, ?> decoder) {
        super(leg.group(), verb.method(), request, leg.machine(kind), decoder);
        sendDeadlineOf(kind, leg.deadlineNanos());
        this.leg = leg;
        this.verb = verb;
        this.options = options;
        this.caller = decoder.completion;
        this.mayShare =
                verb.resultCase() != PipelineResult.ResultCase.TXN
                        && verb.resultCase() != PipelineResult.ResultCase.RESULT_NOT_SET
                        && CallFactory.mayShare(options, request)
                        && core.isBatchingWorthwhile()
                        && hasTimeForOthers();
    }

    /**
     * Whether the call has enough time left to join a batch. A batch's response may take half of
     * the call's timeout. To leave a margin, more than three quarters of the timeout must remain.
     */
    private boolean hasTimeForOthers() {
        return leg.deadlineNanos() - System.nanoTime() > options.timeoutNanos() / 4 * 3;
    }

    @Override
    protected Q request() {
        wasSent = true;
        receipt = Optional.empty();
        return verb.withContext().apply(super.request(), options.inRing(leg.deadlineNanos()));
    }

    /**
     * Adds a first attempt to a batch if possible. A retry is sent alone, so that other operations
     * in a batch cannot make it fail.
     */
    @Override
    protected ClientCall<Q, R> newAttempt(
            Link over, Authenticator.Bearer credential, long nowNanos) {
        RingBatches batches = leg.group().ringBatches;
        if (!mayShare || wasSent || batches.isPaused(nowNanos))
            return super.newAttempt(over, credential, nowNanos);
        var key =
                new RingBatch.Key(
                        over,
                        credential,
                        verb.method(),
                        options.quorumWithoutContext(),
                        options.context().getLevel(),
                        options.timeoutNanos());
        return batches.of(key).newAttempt(verb, this);
    }

    @Override
    protected void refused(ErrorDetail detail, String message) {
        if (detail.hasReceipt()) receipt = Optional.of(Wire.header(detail.getReceipt()));
        super.refused(detail, message);
    }

    @Override
    protected void failed(Failure failure) {
        if (leg.reroutes(failure)) return;
        KvException why = KvException.of(failure);
        receipt.ifPresent(why::setRingHeader);
        caller.failed(why);
    }
}
