package io.quorate.api.etcd;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;

import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * An etcd call from a tenant, that is, from a client of a non-default keyspace. The {@link
 * TenantThrottle} measures the call's size and latency, and can delay the call to protect other
 * tenants. Runs on the event loop.
 */
final class ThrottledCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final TenantThrottle.Tenant tenant;
    private final LongSupplier now;
    private final Runnable onDelay;

    /**
     * Whether this call belongs to etcd's KV service. Only those calls are delayed and timed;
     * others, such as locks and watches, may be slow by design.
     */
    private final boolean isOfKeys;

    private long startedAt;
    private boolean mayBeLarge;

    ThrottledCall(ServerCall<Q, A> call, TenantThrottle throttle, int keyspace, Runnable onDelay) {
        super(call);
        this.tenant = throttle.of(keyspace);
        this.now = throttle::now;
        this.onDelay = onDelay;
        this.isOfKeys = KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
    }

    @Override
    public void sendMessage(A response) {
        if (mayBeLarge) tenant.charge(sizeOf(response));
        else tenant.moved(sizeOf(response));
        if (isOfKeys) tenant.answered(startedAt);
        super.sendMessage(response);
    }

    private static int sizeOf(Object message) {
        return message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
    }

    static boolean mayBeLarge(Object request) {
        return switch (request) {
            case Etcd.RangeRequest range -> isList(range);
            case Etcd.TxnRequest txn when hasList(txn) -> true;
            default -> sizeOf(request) >= TenantThrottle.LARGE_BYTES;
        };
    }

    private static boolean isList(Etcd.RangeRequest range) {
        return !range.getRangeEnd().isEmpty() && !range.getCountOnly();
    }

    private static boolean hasList(Etcd.TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(op ->
                        isList(op.getRequestRange())
                                || (op.hasRequestTxn() && hasList(op.getRequestTxn())));
    }

    /**
     * Wraps the call's listener so that the throttle can delay the call. A unary call starts
     * running at {@code onHalfClose}, so the wrapper defers that event.
     */
    ServerCall.Listener<Q> listener(ServerCall.Listener<Q> next) {
        return isOfKeys ? new Delay(next) : next;
    }

    private final class Delay extends SimpleForwardingServerCallListener<Q> {

        private final Runnable serve = Context.current().wrap(this::serve);
        private int requestBytes;

        Delay(ServerCall.Listener<Q> next) {
            super(next);
        }

        @Override
        public void onMessage(Q request) {
            mayBeLarge = mayBeLarge(request);
            requestBytes = sizeOf(request);
            super.onMessage(request);
        }

        @Override
        public void onHalfClose() {
            if (!mayBeLarge) serve();
            else if (tenant.admit(serve)) onDelay.run();
        }

        private void serve() {
            startedAt = now.getAsLong();
            tenant.charge(requestBytes);
            super.onHalfClose();
        }

        @Override
        public void onCancel() {
            tenant.ended(serve);
            super.onCancel();
        }

        @Override
        public void onComplete() {
            tenant.ended(serve);
            super.onComplete();
        }
    }
}
