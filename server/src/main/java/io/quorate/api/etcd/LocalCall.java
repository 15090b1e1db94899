package io.quorate.api.etcd;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;

import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A call with one request that this node makes to one of its own handlers, as if a client had sent
 * it. On the loop, but the service may respond from any thread.
 */
final class LocalCall<Q, A> extends ServerCall<Q, A> {

    /** Takes the responses. On the loop. */
    interface Caller<A> {

        void received(A response);

        /** Not after {@link #cancel}. */
        void ended(Optional<StatusRuntimeException> failure);

        /** Whether it takes another response. If it did not, it calls {@link #ready} later. */
        default boolean isReady() {
            return true;
        }
    }

    private final EventLoop loop;
    private final Context context;
    private final Attributes connection;
    private final MethodDescriptor<Q, A> method;
    private final Caller<A> caller;

    /** Responses of other threads that are on their way to the loop. */
    private final AtomicInteger inTransit = new AtomicInteger();

    private Optional<Q> request = Optional.empty();
    private Optional<Listener<Q>> service = Optional.empty();
    private boolean isRequested;
    private boolean isEnded;
    private volatile boolean isCancelled;

    LocalCall(
            EventLoop loop,
            Context context,
            Attributes connection,
            MethodDescriptor<Q, A> method,
            Caller<A> caller) {
        this.loop = loop;
        this.context = context;
        this.connection = connection;
        this.method = method;
        this.caller = caller;
    }

    void start(ServerCallHandler<Q, A> handler, Metadata headers, Q only) {
        request = Optional.of(only);
        context.run(() -> service = Optional.of(handler.startCall(this, headers)));
        deliver();
    }

    @Override
    public void request(int messages) {
        isRequested = true;
        deliver();
    }

    private void deliver() {
        if (!isRequested || isEnded || service.isEmpty() || request.isEmpty()) return;
        Q only = request.get();
        request = Optional.empty();
        toService(its -> its.onMessage(only));
        if (!isEnded) toService(Listener::onHalfClose);
    }

    private void toService(Consumer<Listener<Q>> event) {
        context.run(() -> event.accept(service.orElseThrow()));
    }

    void ready() {
        if (!isEnded) toService(Listener::onReady);
    }

    /** The service learns it later, because it may be in the middle of a response. */
    void cancel() {
        if (isEnded) return;
        isEnded = true;
        isCancelled = true;
        later(() -> toService(Listener::onCancel));
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A response) {
        if (loop.inEventLoop()) {
            if (!isEnded) caller.received(response);
            return;
        }
        inTransit.incrementAndGet();
        later(
                () -> {
                    sendMessage(response);
                    inTransit.decrementAndGet();
                    ready();
                });
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!loop.inEventLoop()) {
            later(() -> close(status, trailers));
            return;
        }
        if (isEnded) return;
        isEnded = true;
        later(() -> toService(Listener::onComplete));
        caller.ended(
                status.isOk()
                        ? Optional.empty()
                        : Optional.of(status.asRuntimeException(trailers)));
    }

    /** If the loop has ended, the node is stopping, and the task does not matter. */
    private void later(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            if (!loop.isShuttingDown()) throw ended;
        }
    }

    @Override
    public boolean isReady() {
        return inTransit.get() == 0 && caller.isReady();
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public Attributes getAttributes() {
        return connection;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
