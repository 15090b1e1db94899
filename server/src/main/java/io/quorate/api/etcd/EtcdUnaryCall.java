package io.quorate.api.etcd;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.forward.LargeResponseHeader;
import io.quorate.auth.AccessControl.Port;
import io.quorate.transport.Responses;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Reads the one request of an etcd call, and sends its response. Runs on the event loop. */
final class EtcdUnaryCall<Q, A extends Message> extends ServerCall.Listener<Q> {

    final EtcdCall call;
    private final ServerCall<Q, A> client;
    private final BiConsumer<EtcdUnaryCall<Q, A>, Q> serve;
    private Optional<Q> request = Optional.empty();

    /** {@code serve} is called with the request. If it throws a gRPC error, the call fails. */
    EtcdUnaryCall(
            EtcdCall call, ServerCall<Q, A> client, BiConsumer<EtcdUnaryCall<Q, A>, Q> serve) {
        this.call = call;
        this.client = client;
        this.serve = serve;
        // Ask for two requests, to notice a client that sends a second one.
        client.request(2);
    }

    @Override
    public void onMessage(Q next) {
        if (request.isEmpty()) request = Optional.of(next);
        else fail(Status.INTERNAL.withDescription("Too many requests").asRuntimeException());
    }

    @Override
    public void onHalfClose() {
        Optional<Q> only = request;
        request = Optional.empty();
        if (only.isEmpty())
            fail(
                    Status.INTERNAL
                            .withDescription("Half-closed without a request")
                            .asRuntimeException());
        try {
            if (!call.hasEnded()) serve.accept(this, only.orElseThrow());
        } catch (StatusRuntimeException refusal) {
            fail(refusal);
        }
    }

    /** Responds with the result once it is there, or fails the call. */
    void respondWith(CompletableFuture<A> result) {
        var _ =
                result.thenAccept(response -> respond(call.held(response)))
                        .exceptionally(failure -> {
                            fail(failure);
                            return null;
                        });
    }

    void respond(A response) {
        if (call.hasEnded() || client.isCancelled()) return;
        client.sendHeaders(
                call.client().port() == Port.CLIENTS
                        ? new Metadata()
                        : LargeResponseHeader.of(response));
        client.sendMessage(response);
        client.close(Status.OK, new Metadata());
    }

    private void fail(Throwable failure) {
        if (call.hasEnded()) return;
        call.end();
        StatusRuntimeException why = EtcdErrors.status(failure);
        if (!client.isCancelled()) Responses.refuse(client, why);
    }

    @Override
    public void onCancel() {
        call.end();
    }

    @Override
    public void onComplete() {
        call.end();
    }
}
