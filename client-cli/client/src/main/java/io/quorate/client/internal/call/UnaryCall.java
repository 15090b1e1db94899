package io.quorate.client.internal.call;

import com.google.protobuf.MessageLite;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallMachine;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;

/** A call with one response. */
public class UnaryCall<Q extends MessageLite, R> extends Call<Q, R> {

    static final Input NO_RESPONSE = new Input.Broken(Sent.MAYBE, "an empty answer");

    private final ResponseHandler<R> handler;
    private ResponseHandler.Origin origin;

    public UnaryCall(
            GroupHandle group,
            MethodDescriptor<Q, R> method,
            Q request,
            CallMachine machine,
            ResponseHandler<R> handler) {
        super(group, method, request, machine);
        this.handler = handler;
    }

    @Override
    protected void begun(ClientCall<Q, R> newAttempt) {
        origin = null;
    }

    @Override
    public void onMessage(R message) {
        origin = handler.decode(message);
    }

    @Override
    protected Input ended() {
        if (origin == null) return NO_RESPONSE;
        core.routing.met(origin.clusterId(), origin.epoch());
        return new Input.Answered(origin.node());
    }

    @Override
    protected void succeeded() {
        handler.succeeded();
    }

    @Override
    protected void failed(Failure why) {
        handler.failed(why);
    }
}
