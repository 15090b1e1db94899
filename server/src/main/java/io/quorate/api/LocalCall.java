package io.quorate.api;

import static io.quorate.auth.limit.RequestCost.bytesOf;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoop;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * An in-process gRPC call, which the node makes to its own services on behalf of a client of etcd's
 * API, of the HTTP API or of the console. To the dispatcher and the services it looks like a call
 * from the network. Runs on the event loop, but the service may respond from any thread.
 */
public final class LocalCall<Q, A> extends ServerCall<Q, A> {

    /** Receives the responses. Runs on the event loop. */
    public interface Caller<A> {

        /** Called when the last request has been passed to the service. */
        default void sent() {}

        void received(A response);

        /** The call has ended. This is not called after {@link #cancel}. */
        void ended(Optional<StatusRuntimeException> failure);

        /**
         * Whether the caller can accept another response now. An implementation must be
         * thread-safe. If it returns false, it must later call {@link #ready}, as soon as it can
         * accept responses again.
         */
        default boolean isReady() {
            return true;
        }
    }

    private final EventLoop loop;
    private final Context context;
    private final Attributes connection;
    private final MethodDescriptor<Q, A> method;
    private final List<ServerStreamTracer> tracers;
    private final Caller<A> caller;

    /**
     * The number of responses that other threads have sent and the event loop has not yet
     * delivered.
     */
    private final AtomicInteger inTransit = new AtomicInteger();

    private Iterator<Q> requests = Collections.emptyIterator();
    private Optional<Listener<Q>> service = Optional.empty();

    /** The final status of an ended call, held back until the caller has read all responses. */
    private Optional<Status> unreadEnd = Optional.empty();

    private long requested;
    private boolean isDelivering;
    private boolean isEnded;
    private volatile boolean isCancelled;

    /**
     * Creates a call that has not started yet.
     *
     * @param tracers the tracers that record the call's memory use and metrics. Pass an empty list
     *     if this call is made on behalf of an outer call that is already traced
     */
    public LocalCall(
            EventLoop loop,
            Context context,
            Attributes connection,
            MethodDescriptor<Q, A> method,
            List<ServerStreamTracer> tracers,
            Caller<A> caller) {
        this.loop = loop;
        this.context = context;
        this.connection = connection;
        this.method = method;
        this.tracers = tracers;
        this.caller = caller;
    }

    /** Starts the call with all its requests. The call may end before this method returns. */
    public void start(ServerCallHandler<Q, A> handler, Metadata headers, List<Q> all) {
        requests = all.iterator();
        inContext(() -> {
            service = Optional.of(handler.startCall(this, headers));
            deliver();
        });
    }

    @Override
    public void request(int messages) {
        requested += messages;
        if (!isDelivering && service.isPresent() && requests.hasNext()) inContext(this::deliver);
    }

    /** Passes the service as many requests as it has asked for. Runs in the call's context. */
    private void deliver() {
        isDelivering = true;
        Listener<Q> listener = service.orElseThrow();
        while (!isEnded && requested > 0 && requests.hasNext()) {
            requested--;
            listener.onMessage(counted(requests.next()));
            if (requests.hasNext()) continue;
            requests = Collections.emptyIterator(); // Frees the delivered requests.
            caller.sent();
            if (!isEnded) listener.onHalfClose();
        }
        isDelivering = false;
    }

    /**
     * Charges a request to the node's memory limit for requests. Like a gRPC call, this charges
     * both the serialized bytes and the parsed message.
     */
    private Q counted(Q request) {
        if (tracers.isEmpty()) return request;
        tracers.forEach(tracer -> tracer.inboundWireSize(bytesOf(request)));
        return method.parseRequest(method.streamRequest(request));
    }

    private void toService(Consumer<Listener<Q>> event) {
        inContext(() -> event.accept(service.orElseThrow()));
    }

    /**
     * Runs a step in the call's gRPC context. If the step throws, closes the call, so that the
     * call's memory is released.
     */
    private void inContext(Runnable step) {
        boolean hasReturned = false;
        try {
            if (Context.current() == context) step.run();
            else context.run(step);
            hasReturned = true;
        } finally {
            if (!hasReturned) close(Status.UNKNOWN, new Metadata());
        }
    }

    /** Signals that the caller can accept responses again. */
    public void ready() {
        if (!isEnded) toService(Listener::onReady);
        else if (caller.isReady()) completeUnread();
    }

    private void completeUnread() {
        unreadEnd.ifPresent(status -> end(status, Listener::onComplete));
        unreadEnd = Optional.empty();
    }

    /** Ends the call, because its caller has left. */
    public void cancel() {
        completeUnread();
        if (isEnded) return;
        isCancelled = true;
        end(Status.CANCELLED, Listener::onCancel);
    }

    /** Ends the call with DEADLINE_EXCEEDED. If it is a write, it may still take effect. */
    public void timeOut() {
        if (isEnded) return;
        isCancelled = true;
        end(Status.DEADLINE_EXCEEDED, Listener::onCancel);
        caller.ended(Optional.of(Status.DEADLINE_EXCEEDED.asRuntimeException()));
    }

    /**
     * Ends the call. Notifies the service in a later event loop task. The service may be in the
     * middle of sending a response, and an immediate callback would re-enter it.
     */
    private void end(Status status, Consumer<Listener<Q>> event) {
        isEnded = true;
        requests = Collections.emptyIterator();
        later(() -> {
            tracers.forEach(tracer -> tracer.streamClosed(status));
            if (service.isPresent()) toService(event);
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A response) {
        if (loop.inEventLoop()) {
            if (isEnded) return;
            tracers.forEach(tracer -> tracer.outboundWireSize(bytesOf(response)));
            caller.received(response);
            return;
        }
        inTransit.incrementAndGet();
        later(() -> {
            sendMessage(response);
            inTransit.decrementAndGet();
            ready();
        });
    }

    @Override
    public void close(Status status, Metadata trailers) {
        // Close in a later task, so that responses sent from other threads are delivered first.
        if (!loop.inEventLoop() || inTransit.get() > 0) {
            later(() -> close(status, trailers));
            return;
        }
        if (isEnded) return;
        isEnded = true;
        // A call that has tracers counts against the node's limits on request memory and open calls
        // until it ends. If the caller has not read all responses yet, delay the end. The call then
        // keeps counting until the caller has read them, as a network call does.
        if (tracers.isEmpty() || caller.isReady()) end(status, Listener::onComplete);
        else unreadEnd = Optional.of(status);
        caller.ended(
                status.isOk()
                        ? Optional.empty()
                        : Optional.of(status.asRuntimeException(trailers)));
    }

    /** Runs a task on the loop. If the loop has ended, the task no longer matters. */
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
