package io.quorate.api.etcd;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.quorate.etcd.Etcd;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;

/**
 * Reads the current value of one key for an etcd client. This is the most frequent call, so it has
 * a fast path: the first attempt calls Quorate's own Get method directly, without allocating a
 * {@code LocalCall} or a future. If that attempt fails, {@link EtcdCall} retries the read in the
 * ordinary way. Runs on the event loop.
 */
final class EtcdGet extends ServerCall<GetRequest, GetResponse> {

    private final EtcdUnaryCall<Etcd.RangeRequest, Etcd.RangeResponse> unary;
    private final EtcdCall call;
    private final RangeQuery query;
    private final GetRequest request;
    private final long startNanos = System.nanoTime();
    private boolean isClosed;

    EtcdGet(EtcdUnaryCall<Etcd.RangeRequest, Etcd.RangeResponse> unary, RangeQuery query) {
        this.unary = unary;
        this.call = unary.call;
        this.query = query;
        this.request = query.get();
    }

    /** Starts the read. It may end before this method returns. */
    void start(ServerCallHandler<GetRequest, GetResponse> dispatcher) {
        Listener<GetRequest> service =
                dispatcher.startCall(this, call.innerHeaders(getMethodDescriptor()));
        call.onEnd(() -> {
            if (isClosed) service.onComplete();
            else service.onCancel();
        });
        service.onMessage(request);
        service.onHalfClose();
    }

    @Override
    public void sendMessage(GetResponse found) {
        isClosed = true;
        unary.respond(toEtcd(found));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        isClosed = true;
        if (status.isOk()) return;
        var failure = status.asRuntimeException(trailers);
        unary.respondWith(
                call.retry(getMethodDescriptor(), request, startNanos, failure)
                        .thenApply(this::toEtcd));
    }

    private Etcd.RangeResponse toEtcd(GetResponse found) {
        return query.toEtcd(call, found).build();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isCancelled() {
        return call.hasEnded();
    }

    @Override
    public Attributes getAttributes() {
        return call.client().connection();
    }

    @Override
    public MethodDescriptor<GetRequest, GetResponse> getMethodDescriptor() {
        return KvGrpc.getGetMethod();
    }
}
