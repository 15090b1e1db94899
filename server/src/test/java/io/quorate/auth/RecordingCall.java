package io.quorate.auth;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A call without a socket, which claims an address. */
final class RecordingCall<Q, A> extends ServerCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private final String address;
    private final Consumer<Status.Code> closed;
    int requested;

    RecordingCall(MethodDescriptor<Q, A> method, String address, Consumer<Status.Code> closed) {
        this.method = method;
        this.address = address;
        this.closed = closed;
    }

    @Override
    public Attributes getAttributes() {
        return Attributes.newBuilder()
                .set(
                        Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                        new InetSocketAddress(InetAddress.ofLiteral(address), 1))
                .build();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        closed.accept(status.getCode());
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }

    @Override
    public void request(int messages) {
        requested += messages;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {}

    @Override
    public boolean isCancelled() {
        return false;
    }
}
