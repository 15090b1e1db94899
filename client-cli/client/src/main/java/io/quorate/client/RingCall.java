package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A put, delete, update or get in a quorum keyspace. Each attempt tells the member how much time is
 * left.
 */
final class RingCall<Q extends MessageLite, R, T extends CallResult> extends UnaryCall<Q, R, T> {

    private final RingBatches batches;
    private final KvMethod<Q, R, T> verb;
    private final RequestOptions options;
    private final Supplier<Q> requests;
    private final boolean mayShare;
    private Optional<Header> receipt = Optional.empty();

    private boolean wasSent;

    static <Q extends MessageLite, R, T extends CallResult> LoopTask of(
            GroupLeg leg,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            RequestOptions options,
            Function<RequestContext, Q> requests,
            Completion<? super T> completion) {
        Supplier<Q> timed = () -> requests.apply(options.inRing(leg.deadlineNanos()));
        return new RingCall<>(leg, kind, verb, options, timed.get(), timed, completion);
    }

    private RingCall(
            GroupLeg leg,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            RequestOptions options,
            Q request,
            Supplier<Q> requests,
            Completion<? super T> completion) {
        super(leg.group(), verb.method(), request, leg.machine(kind), verb.reader(), completion);
        this.batches = leg.group().ringBatches();
        this.verb = verb;
        this.options = options;
        this.requests = requests;

        this.mayShare =
                verb.resultCase() != PipelineResult.ResultCase.TXN
                        && verb.resultCase() != PipelineResult.ResultCase.RESULT_NOT_SET
                        && CallFactory.mayShare(options, request)
                        && core().isBatchingWorthwhile()
                        && hasTimeForOthers(leg, options);
    }

    /**
     * Whether enough of the call's timeout is left (three quarters) to join a batch, whose response
     * may take half the timeout.
     */
    private static boolean hasTimeForOthers(GroupLeg leg, RequestOptions options) {
        return leg.deadlineNanos() - System.nanoTime() > options.timeoutNanos() / 4 * 3;
    }

    @Override
    Q request() {
        wasSent = true;
        return requests.get();
    }

    /**
     * Adds a first attempt to a batch if possible. A retry is sent alone, so that other operations
     * in a batch cannot make it fail.
     */
    @Override
    ClientCall<Q, R> newAttempt(Link over, Authenticator.Bearer credential, long nowNanos) {
        if (!mayShare || wasSent || batches.isPaused(nowNanos))
            return super.newAttempt(over, credential, nowNanos);
        var key =
                new RingBatch.Key(
                        over,
                        credential,
                        verb.method(),
                        options.quorumWithoutContext(),
                        options.consistency(),
                        options.timeoutNanos());
        return batches.of(key).newAttempt(verb, requests);
    }

    @Override
    void closed(Status status, Metadata trailers) {
        if (!status.isOk()) {
            receipt =
                    ErrorDecoder.detail(status, trailers)
                            .filter(ErrorDetail::hasReceipt)
                            .map(detail -> Wire.header(detail.getReceipt()));
        }
        super.closed(status, trailers);
    }

    @Override
    void failed(KvException why) {
        receipt.ifPresent(why::setRingHeader);
        super.failed(why);
    }
}
