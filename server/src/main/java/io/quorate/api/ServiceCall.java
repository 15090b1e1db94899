package io.quorate.api;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.limit.CallUsage;
import io.quorate.transport.Responses;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A gRPC call, as seen by the service that handles the call. The service starts only once the
 * dispatcher, which authorizes and routes calls, has accepted the call. If the dispatcher refuses
 * the call later, the service sees a cancellation. Runs on the event loop, but the service is
 * allowed to respond from any thread.
 */
final class ServiceCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final Context context;
    private final Executor whenRetryable;
    private Optional<Listener<Q>> service = Optional.empty();

    /** Counts this call toward its user's limits; empty if no limits apply to the caller. */
    private volatile Optional<CallUsage> usage = Optional.empty();

    /**
     * If present, the error that ends the call in place of OK, after the service has sent its last
     * response.
     */
    private Optional<StatusRuntimeException> deferredRefusal = Optional.empty();

    /** Whether one request was read before the service asked for it. */
    private boolean isPrefetched;

    private boolean missedReady;
    private boolean isClosed;
    private volatile boolean isRefused;

    /**
     * Wraps a call. The service's code will run with {@code context} as its gRPC context.
     *
     * @param whenRetryable sends the service's {@code UNAUTHENTICATED} errors to the client. This
     *     executor can delay an error until this node's list of users is up to date, so that the
     *     client's retry is not refused because of a stale list
     */
    ServiceCall(ServerCall<Q, A> call, Context context, Executor whenRetryable) {
        super(call);
        this.context = context;
        this.whenRetryable = whenRetryable;
    }

    /**
     * Reads a stream's first request message before the service has started. To compensate, the
     * service's first {@code request(n)} asks gRPC for only n - 1 messages.
     */
    void prefetch() {
        super.request(1);
        isPrefetched = true;
    }

    @Override
    public void request(int messages) {
        int more = isPrefetched ? messages - 1 : messages;
        isPrefetched = false;
        if (more > 0) super.request(more);
    }

    boolean isStarted() {
        return service.isPresent();
    }

    /**
     * Starts the service. A gRPC error from {@code starter} or from the service fails the call.
     *
     * @param starter starts the service, and returns the service's listener
     * @param arrived is given that listener, and replays to it the events (such as request
     *     messages) that arrived before the service started
     */
    void start(Supplier<Listener<Q>> starter, Consumer<Listener<Q>> arrived) {
        Context before = context.attach();
        try {
            service = Optional.of(starter.get());
            if (missedReady && isReady()) ready();
            arrived.accept(service.orElseThrow());
        } catch (StatusRuntimeException refusal) {
            if (service.isPresent()) refuseNow(refusal);
            else service = Optional.of(Responses.refuse(this, refusal));
        } finally {
            context.detach(before);
        }
    }

    /**
     * Passes an event on to the service, if the service has started. A gRPC error that the service
     * throws fails the call.
     */
    void toService(Consumer<Listener<Q>> event) {
        try {
            if (service.isPresent()) context.run(() -> event.accept(service.orElseThrow()));
        } catch (StatusRuntimeException refusal) {
            refuseNow(refusal);
        }
    }

    void ready() {
        usage.ifPresent(CallUsage::drained);
        missedReady = service.isEmpty() && getMethodDescriptor().getType() != MethodType.UNARY;
        toService(Listener::onReady);
    }

    /**
     * Returns the tracker that counts this call toward its user's limits.
     *
     * @param first creates the tracker if this call has none yet; later invocations reuse that
     *     tracker
     */
    Optional<CallUsage> usage(Supplier<Optional<CallUsage>> first) {
        if (usage.isEmpty()) usage = first.get();
        return usage;
    }

    /**
     * Tells the service that the call was cancelled, and stops counting the call toward its user's
     * limits.
     */
    void cancelled() {
        toService(Listener::onCancel);
        usage.ifPresent(CallUsage::ended);
    }

    /**
     * Tells the service that the call has completed, and stops counting the call toward its user's
     * limits. The service's {@code onComplete} runs without the call's gRPC context, which is not
     * needed once the service has closed the call.
     */
    void completed() {
        if (service.isPresent()) service.get().onComplete();
        usage.ifPresent(CallUsage::ended);
    }

    synchronized void refuseNow(StatusRuntimeException why) {
        isRefused = true;
        Responses.refuse(this, why);
    }

    synchronized void refuseAtEnd(StatusRuntimeException why) {
        deferredRefusal = Optional.of(why);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isRefused) super.sendHeaders(headers);
    }

    @Override
    public synchronized void sendMessage(A response) {
        if (isRefused) return;
        if (usage.isPresent()) usage.get().sent(response);
        super.sendMessage(response);
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (isClosed) return;
        isClosed = true;
        if (status.isOk() && deferredRefusal.isPresent())
            super.close(deferredRefusal.get().getStatus(), deferredRefusal.get().getTrailers());
        else if (status.getCode() == Status.Code.UNAUTHENTICATED && !isRefused)
            whenRetryable.execute(() -> super.close(status, trailers));
        else super.close(status, trailers);
    }

    @Override
    public boolean isCancelled() {
        return isRefused || super.isCancelled();
    }
}
