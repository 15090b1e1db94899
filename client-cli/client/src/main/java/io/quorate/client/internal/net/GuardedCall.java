package io.quorate.client.internal.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.internal.Log;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Wraps a call that passes through a user's interceptors. If an interceptor throws, the call fails
 * as if its connection broke. Without this wrapper, the call might hang, or a stream might lose a
 * batch and then match later results to the wrong operations. Runs on the client's event loop.
 */
final class GuardedCall<Q, R> extends ClientCall<Q, R> {

    private final Executor loop;
    private final Channel channel;
    private final Function<Channel, ClientCall<Q, R>> intercept;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile Optional<ClientCall<?, ?>> onWire = Optional.empty();
    private ClientCall<Q, R> intercepted;
    private Listener<R> listener;

    /** {@code intercept} makes the call on a channel, through the interceptors. */
    private GuardedCall(
            Executor loop, Channel channel, Function<Channel, ClientCall<Q, R>> intercept) {
        this.loop = loop;
        this.channel = channel;
        this.intercept = intercept;
    }

    /**
     * Combines a user's interceptors, if any, into one that never throws. The last runs first, as
     * in gRPC. {@code loop} runs a task on the event loop, after the current one.
     */
    static List<ClientInterceptor> around(List<ClientInterceptor> interceptors, Executor loop) {
        if (interceptors.isEmpty()) return List.of();
        return List.of(
                new ClientInterceptor() {
                    @Override
                    public <A, B> ClientCall<A, B> interceptCall(
                            MethodDescriptor<A, B> method, CallOptions options, Channel next) {
                        return new GuardedCall<>(
                                loop,
                                next,
                                wire ->
                                        ClientInterceptors.intercept(wire, interceptors)
                                                .newCall(method, options));
                    }
                });
    }

    @Override
    public void start(Listener<R> told, Metadata headers) {
        listener = told;
        Channel wire = ClientInterceptors.intercept(channel, new Behind());
        guard(() -> intercepted = intercept.apply(wire));
        guard(() -> intercepted.start(new UntilOver(), headers));
    }

    @Override
    public void request(int messages) {
        guard(() -> intercepted.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
        guard(() -> intercepted.sendMessage(message));
    }

    @Override
    public void halfClose() {
        guard(() -> intercepted.halfClose());
    }

    @Override
    public void cancel(String message, Throwable cause) {
        guard(() -> intercepted.cancel(message, cause));
    }

    @Override
    public boolean isReady() {
        try {
            return !isOver.get() && intercepted.isReady();
        } catch (RuntimeException | Error thrown) {
            fail(thrown);
            return false;
        }
    }

    private void guard(Runnable step) {
        try {
            if (!isOver.get()) step.run();
        } catch (RuntimeException | Error thrown) {
            fail(thrown);
        }
    }

    /** Fails the call. The listener may be running now, so it is notified in a later task. */
    private void fail(Throwable thrown) {
        Log.warn("An interceptor of gRPC calls threw, so the attempt fails", thrown);
        if (isOver.getAndSet(true)) return;
        Status why =
                Status.INTERNAL.withDescription("an interceptor threw " + thrown).withCause(thrown);
        loop.execute(() -> {
            onWire.ifPresent(Link::cancel);
            listener.onClose(why, new Metadata());
        });
    }

    /** A listener that drops all events once the call has ended. */
    private final class UntilOver extends Listener<R> {

        @Override
        public void onReady() {
            if (!isOver.get()) listener.onReady();
        }

        @Override
        public void onMessage(R message) {
            if (!isOver.get()) listener.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!isOver.getAndSet(true)) listener.onClose(status, trailers);
        }
    }

    /** Runs after the user's interceptors, and so sees the call that goes on the wire. */
    private final class Behind implements ClientInterceptor {

        @Override
        public <A, B> ClientCall<A, B> interceptCall(
                MethodDescriptor<A, B> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<B> theirs, Metadata headers) {
                    onWire = Optional.of(this);
                    super.start(guardingClose(theirs), headers);
                }
            };
        }
    }

    /** Catches exceptions from {@code onClose}. gRPC itself handles the other listener methods. */
    private <B> Listener<B> guardingClose(Listener<B> theirs) {
        return new SimpleForwardingClientCallListener<>(theirs) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                try {
                    super.onClose(status, trailers);
                } catch (RuntimeException | Error thrown) {
                    fail(thrown);
                }
            }
        };
    }
}
