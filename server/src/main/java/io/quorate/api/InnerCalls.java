package io.quorate.api;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;

/**
 * The in-process calls that this node makes to serve one client call. For an etcd call, these are
 * the Quorate calls into which it is translated. For a call that spans partitions, there is one
 * inner call per partition. The inner calls end when the client's call ends. Runs on the event
 * loop.
 */
public final class InnerCalls {

    private final EventLoop loop;
    private final Attributes connection;
    private final SequencedSet<InnerCall<?, ?>> open = new LinkedHashSet<>();
    private final BooleanSupplier hasEnded;

    /**
     * @param connection the network addresses and TLS certificate that the inner calls report as
     *     their transport attributes
     * @param hasEnded tells whether the client's call has ended. An inner call that starts after
     *     that fails with {@code CANCELLED}
     */
    public InnerCalls(EventLoop loop, Attributes connection, BooleanSupplier hasEnded) {
        this.hasEnded = hasEnded;
        this.loop = loop;
        this.connection = connection;
    }

    /**
     * Creates a call without starting it, so that the caller can store a reference to the call
     * before any response arrives.
     */
    public <Q, A> InnerCall<Q, A> newCall(
            Context context, MethodDescriptor<Q, A> method, LocalCall.Caller<A> caller) {
        return new InnerCall<>(context, method, caller);
    }

    /** Tells each open inner call that its caller is ready for more responses. */
    public void ready() {
        List.copyOf(open).forEach(InnerCall::ready);
    }

    /** Cancels all open inner calls, and reports {@code CANCELLED} as the result of each. */
    public void cancelAll() {
        while (!open.isEmpty()) {
            InnerCall<?, ?> call = open.getLast();
            call.cancel();
            call.reportCancelled();
        }
    }

    /** One in-process call that this node makes to serve a client's call. It sends one request. */
    public final class InnerCall<Q, A> implements LocalCall.Caller<A> {

        private final LocalCall.Caller<A> caller;
        private final LocalCall<Q, A> call;

        private InnerCall(
                Context context, MethodDescriptor<Q, A> method, LocalCall.Caller<A> caller) {
            this.caller = caller;
            this.call = new LocalCall<>(loop, context, connection, method, List.of(), this);
        }

        /** Starts the call. It may end before this method returns. */
        public void start(ServerCallHandler<Q, A> dispatcher, Metadata headers, Q request) {
            if (hasEnded.getAsBoolean()) {
                reportCancelled();
                return;
            }
            open.add(this);
            call.start(dispatcher, headers, List.of(request));
        }

        /** Cancels the call without notifying {@code caller}, the receiver of its responses. */
        public void cancel() {
            if (open.remove(this)) call.cancel();
        }

        /** Signals that {@code caller}, the receiver of the responses, can accept more of them. */
        public void ready() {
            if (open.contains(this)) call.ready();
        }

        private void reportCancelled() {
            caller.ended(Optional.of(Status.CANCELLED.asRuntimeException()));
        }

        @Override
        public void received(A response) {
            caller.received(response);
        }

        @Override
        public void ended(Optional<StatusRuntimeException> failure) {
            open.remove(this);
            caller.ended(failure);
        }

        @Override
        public boolean isReady() {
            return caller.isReady();
        }
    }
}
