package io.quorate.api.forward;

import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.channel.EventLoop;
import io.quorate.auth.Permit;
import io.quorate.call.AccessErrors;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.ErrorReason;
import io.quorate.wire.GroupHeader;

import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Forwards one client's call to the leader, and relays the leader's responses and errors back
 * unchanged. Reads from each side only as fast as the other side accepts messages. Runs on the
 * event loop.
 *
 * <p>This node limits its memory for responses that clients have not read yet, and relayed
 * responses count toward that limit. When that memory is short:
 *
 * <ul>
 *   <li>A unary call waits for free memory before it fetches a large response from the leader.
 *   <li>A smaller unary response arrives without waiting. If the responses that have arrived in
 *       part take too much memory together, their calls are ended.
 *   <li>A read-only stream is ended, and the client resumes it. Waiting would save no memory,
 *       because the leader sends up to a full flow-control window in advance.
 * </ul>
 */
final class ForwardedCall<Q, A> extends ServerCall.Listener<Q> {

    /** The timeout for connecting to the leader. After it, the call fails without any effect. */
    private static final long CONNECT_MILLIS_MAX = 1_000;

    /**
     * How long the client of a read-only stream may stop reading responses. After this time, the
     * stream is ended if this node's memory for unread responses is full.
     */
    private static final long STALL_MILLIS_MAX = 500;

    /**
     * How long a call waits for enough free memory to receive a large response from the leader,
     * before the call fails. Each waiting call already buffers the first bytes of its response.
     * Without this timeout, many waiting calls could use up the node's memory for unread responses.
     */
    private static final long ROOM_SECONDS_MAX = 20;

    /** A call is never ended for the memory of a response of up to this size. */
    private static final long HARMLESS_BYTES_MAX = 32 << 10;

    private final EventLoop loop;
    private final CallMeter meter = CallMeter.ofCall();
    private final ServerCall<Q, A> client;
    private final ForwardingChannels.Target target;
    private final GrpcErrors failures;
    private final Supplier<StatusRuntimeException> unreachable;
    private final Tracer tracer = new Tracer();
    private final ClientCall<Q, A> leader;
    private final ScheduledFuture<?> connectTimer;
    private boolean isRequestDue;
    private boolean isResponseDue;
    private boolean isCancelled;
    private boolean hasEnded;
    private Optional<ScheduledFuture<?>> stallTimer = Optional.empty();

    /**
     * The bytes reserved for a large response. They count against the node's memory limit for
     * unread responses until the forwarded call ends.
     */
    private long reservedBytes;

    private long receivedBytes;

    /**
     * The request of a unary call. It is held here until the client half-closes (finishes sending),
     * and is then forwarded. Passing the request to gRPC earlier would gain nothing: gRPC would
     * buffer it until the half-close, and would leak that buffer if the call were cancelled or
     * refused first.
     */
    private Optional<Q> unaryRequest = Optional.empty();

    /** Whether the call to the leader can still take requests: not half-closed or cancelled. */
    private boolean isOpen = true;

    /** Why this node stopped forwarding the stream's requests; empty if it has not. */
    private Optional<Failure> earlyEndCause = Optional.empty();

    private Runnable onEnd = () -> {};
    private boolean isRead;
    private boolean hidesRedirects;

    /**
     * Begins to forward a call.
     *
     * @param target the member that receives the call. This class names it "the leader", although
     *     it can be any member
     * @param unreachable supplies the error for the client if the target cannot be reached
     */
    ForwardedCall(
            ForwardingChannels channels,
            ServerCall<Q, A> client,
            Metadata passed,
            ForwardingChannels.Target target,
            GrpcErrors failures,
            Supplier<StatusRuntimeException> unreachable) {
        this.unreachable = unreachable;
        this.loop = channels.loop;
        this.client = client;
        this.target = target;
        this.failures = failures;
        CallOptions options =
                CallOptions.DEFAULT
                        .withMaxInboundMessageSize(Integer.MAX_VALUE)
                        .withStreamTracerFactory(tracer);
        this.leader = target.channel().newCall(client.getMethodDescriptor(), options);
        this.connectTimer =
                loop.schedule(this::checkConnected, CONNECT_MILLIS_MAX, TimeUnit.MILLISECONDS);
        Metadata headers = channels.newHeaders();
        headers.merge(passed);
        GroupHeader.addTo(headers, failures.group().value());
        Permit.ofCall().addTo(headers);
        leader.start(this.new ResponseListener(), headers);
        client.request(1);
        if (!isUnary()) meter.onOverload(() -> endEarly(MemoryLimiter.TOO_MANY_REQUESTS));
    }

    boolean isUnary() {
        return client.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    }

    /**
     * Marks the call as read-only. If no response arrives, the call then fails as "not done" rather
     * than "outcome unknown".
     */
    void markAsRead() {
        isRead = true;
    }

    /**
     * Hides the target's "not leader" redirects from the client. The client gets a "no leader"
     * error instead, which every client retries. Redirects are common while replicas move between
     * members.
     */
    void hideRedirects() {
        hidesRedirects = true;
    }

    private void checkConnected() {
        if (!tracer.wasSent) cancel("no connection to the leader");
    }

    /**
     * Stops waiting for the leader. The client gets the same error as after a broken connection.
     */
    void abandon() {
        if (!isCancelled && !hasEnded) cancel("the member that has the call seems to be down");
    }

    private void cancel(String why) {
        isOpen = false;
        isCancelled = true;
        leader.cancel(why, null);
        // Request all remaining responses, so that gRPC frees their buffers. If the connection is
        // already closed, canceling the call does not free them.
        leader.request(Integer.MAX_VALUE);
    }

    /**
     * Stops forwarding a stream, and ends it with the error {@code why}. A read-only stream ends at
     * once. A stream that can write first waits for the leader to answer all forwarded requests.
     * This is necessary because the error tells the client that its unanswered requests had no
     * effect.
     */
    void endEarly(Failure why) {
        if (isRead && !isCancelled) {
            earlyEndCause = Optional.of(why);
            cancel("this member ends the call");
        }
        if (!isOpen) return;
        earlyEndCause = Optional.of(why);
        onHalfClose();
    }

    @Override
    public void onMessage(Q request) {
        if (!isOpen) return;
        if (!isUnary()) leader.sendMessage(request);
        else if (unaryRequest.isEmpty()) unaryRequest = Optional.of(request);
        else cancel("the client has sent a second request");
        isRequestDue = true;
        requestFromClient();
    }

    private void requestFromClient() {
        if (!isRequestDue || !leader.isReady()) return;
        isRequestDue = false;
        client.request(1);
    }

    @Override
    public void onHalfClose() {
        if (!isOpen) return;
        isOpen = false;
        unaryRequest.ifPresent(leader::sendMessage);
        unaryRequest = Optional.empty();
        leader.halfClose();
    }

    @Override
    public void onReady() {
        requestFromLeader();
    }

    private void requestFromLeader() {
        if (!isResponseDue || !client.isReady()) return;
        isResponseDue = false;
        stopStallTimer();
        leader.request(1);
    }

    private void awaitRoom(long bytes) {
        stallTimer =
                Optional.of(loop.schedule(this::dropResponse, ROOM_SECONDS_MAX, TimeUnit.SECONDS));
        requestWhenThereIsRoom(bytes);
    }

    /** Ends a unary call for lack of memory. A write's outcome is then unknown to its client. */
    private void dropResponse() {
        endEarly(MemoryLimiter.TOO_MANY_RESPONSES);
        if (!isCancelled) cancel("this member has no room for the response");
    }

    /** Counts bytes of a response that has not arrived whole, which gRPC buffers meanwhile. */
    private void received(long bytes) {
        receivedBytes += bytes;
        boolean isUnbounded = isUnary() && reservedBytes == 0 && receivedBytes > HARMLESS_BYTES_MAX;
        if (isUnbounded && !isCancelled && meter.responses().isUnderPressure()) dropResponse();
    }

    private void requestWhenThereIsRoom(long bytes) {
        if (isCancelled || hasEnded) return;
        ResponseBudget budget = meter.responses();
        if (budget.mayBeginLarge() && budget.hasCapacityFor(bytes)) {
            stopStallTimer();
            reservedBytes = bytes;
            budget.pending(bytes);
            meter.setAdmitted(true);
            leader.request(1);
        } else {
            budget.whenAvailable(() -> requestWhenThereIsRoom(bytes));
        }
    }

    private void relay(A response) {
        boolean mayEnd = isRead && !isUnary();
        if (mayEnd && !meter.responses().hasCapacityFor((MessageLite) response)) {
            endEarly(MemoryLimiter.TOO_MANY_RESPONSES);
            return;
        }
        client.sendMessage(response);
        isResponseDue = true;
        requestFromLeader();
        if (mayEnd && isResponseDue) startStallTimer();
    }

    private void startStallTimer() {
        Runnable check =
                () -> {
                    if (!meter.responses().hasCapacity())
                        endEarly(MemoryLimiter.TOO_MANY_RESPONSES);
                };
        stallTimer =
                Optional.of(
                        loop.scheduleWithFixedDelay(
                                check, STALL_MILLIS_MAX, STALL_MILLIS_MAX, TimeUnit.MILLISECONDS));
    }

    private void stopStallTimer() {
        stallTimer.ifPresent(timer -> timer.cancel(false));
        stallTimer = Optional.empty();
    }

    @Override
    public void onCancel() {
        cancel("the client has ended the call");
        onEnd.run();
    }

    @Override
    public void onComplete() {
        onEnd.run();
    }

    void onEnd(Runnable action) {
        onEnd = action;
    }

    private void ended(Status status, Metadata trailers) {
        hasEnded = true;
        connectTimer.cancel(false);
        stopStallTimer();
        meter.responses().pending(-reservedBytes);
        if ((status.isOk() || isRead) && earlyEndCause.isPresent()) {
            Responses.refuse(client, failures.of(earlyEndCause.get()));
        } else if (AccessErrors.isNotMember(status)) {
            // The leader says that this node was removed from the cluster. Report the leader as
            // unreachable, so that the client tries another member.
            Responses.refuse(client, unreachable.get());
        } else if (hidesRedirects && isRedirect(status, trailers)) {
            Responses.refuse(client, failures.of(new Failure.NotLeader(Optional.empty())));
        } else if (status.isOk()
                || trailers.containsKey(Forwarder.ANSWERED)
                || isTyped(status, trailers)) {
            client.close(status, trailers);
        } else {
            Responses.refuse(client, refusal(status));
        }
    }

    private static boolean isRedirect(Status status, Metadata trailers) {
        return status.getCode() == ApiError.NOT_LEADER.code()
                && GrpcErrors.detailOf(status.asRuntimeException(trailers)).getReason()
                        == ErrorReason.NOT_LEADER;
    }

    private static boolean isTyped(Status status, Metadata trailers) {
        var rpc = StatusProto.fromStatusAndTrailers(status, trailers);
        return rpc != null && rpc.getDetailsCount() > 0;
    }

    /**
     * The error for a forwarded call that the leader has not answered.
     *
     * <p>If the call is a stream of writes and has reached the leader, the leader may have applied
     * the unanswered writes. The error is then a plain gRPC status. It must not carry Quorate's
     * error details, because the client would conclude from them that those writes had no effect.
     */
    private StatusRuntimeException refusal(Status status) {
        boolean isOlderRelease = status.getCode() == Status.Code.UNIMPLEMENTED;
        if (!tracer.wasSent || isOlderRelease || isRead) return unreachable.get();
        if (!isUnary()) return status.asRuntimeException();
        String lost = "this member has handed the request on to " + target.leader();
        return failures.of(new Failure.OutcomeUnknown(lost + ", and got no answer"));
    }

    private final class ResponseListener extends ClientCall.Listener<A> {

        /** Whether a response was dropped because it arrived after this node's cancellation. */
        private boolean hasDiscarded;

        @Override
        public void onHeaders(Metadata headers) {
            client.sendHeaders(new Metadata());
            LargeResponseHeader.bytes(headers)
                    .ifPresentOrElse(ForwardedCall.this::awaitRoom, () -> leader.request(1));
        }

        @Override
        public void onMessage(A response) {
            if (isCancelled) hasDiscarded = true;
            else relay(response);
        }

        @Override
        public void onReady() {
            requestFromClient();
        }

        /**
         * Switches to the event loop if necessary. gRPC may call this method on another thread if
         * the leader's host name cannot be resolved. The leader's success may overtake a
         * cancellation, but is no success for a client that has missed a response.
         */
        @Override
        public void onClose(Status status, Metadata trailers) {
            if (hasDiscarded && status.isOk()) onClose(Status.CANCELLED, new Metadata());
            else if (loop.inEventLoop()) ended(status, trailers);
            else loop.execute(() -> ended(status, trailers));
        }
    }

    /** Records whether any part of a call was sent to the leader, and what has come back. */
    private final class Tracer extends ClientStreamTracer.Factory {

        private volatile boolean wasSent;

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(io.grpc.Attributes transport, Metadata sent) {
                    wasSent = true;
                }

                @Override
                public void inboundWireSize(long bytes) {
                    received(bytes);
                }
            };
        }
    }
}
