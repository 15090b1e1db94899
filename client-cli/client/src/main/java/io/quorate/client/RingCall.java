package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.client.core.CallKind;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.RequestContext;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A put, delete or get in a quorum keyspace. Each attempt tells the member how much time is left.
 */
final class RingCall<Q extends MessageLite, R, T extends CallResult> extends UnaryCall<Q, R, T> {

    private final Supplier<Q> requests;
    private Optional<Header> receipt = Optional.empty();

    static <Q extends MessageLite, R, T extends CallResult> LoopTask of(
            GroupLeg leg,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            RequestOptions options,
            Function<RequestContext, Q> requests,
            Completion<? super T> completion) {
        Supplier<Q> timed = () -> requests.apply(options.inRing(leg.deadlineNanos()));
        return new RingCall<>(leg, kind, verb, timed, completion);
    }

    private RingCall(
            GroupLeg leg,
            CallKind kind,
            KvMethod<Q, R, T> verb,
            Supplier<Q> requests,
            Completion<? super T> completion) {
        super(
                leg.group(),
                verb.method(),
                requests.get(),
                leg.machine(kind),
                verb.reader(),
                completion);
        this.requests = requests;
    }

    @Override
    Q request() {
        return requests.get();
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
