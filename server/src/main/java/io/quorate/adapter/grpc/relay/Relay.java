package io.quorate.adapter.grpc.relay;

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
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.memory.Bounding;
import io.quorate.adapter.grpc.memory.Metered;
import io.quorate.replica.Failure;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;

import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Forwards one client's messages to the leader, and the leader's responses back. Each side is read only
 * as fast as the other takes messages. The client gets the leader's refusals unchanged. On the
 * loop.
 *
 * @param <Q> the request message
 * @param <A> the response message
 */
final class Relay<Q, A> extends ServerCall.Listener<Q> {

    /** How long it may take to connect to the leader before the call is refused as not done. */
    private static final long CONNECT_MILLIS_MAX = 1_000;

    private final EventLoop loop;
    private final ServerCall<Q, A> client;
    private final LeaderLine.Way way;
    private final Failures failures;
    private final Supplier<StatusRuntimeException> unreachable;
    private final Departure departure = new Departure();
    private final ClientCall<Q, A> leader;
    private final ScheduledFuture<?> patience;
    private boolean isRequestDue;
    private boolean isAnswerDue;
    private boolean isCancelled;

    /**
     * The request of a unary call waits here until the client has ended its side. gRPC would keep
     * it in a buffer until then, and never free the buffer if the call is cancelled or refused
     * first.
     */
    private Optional<Q> onlyRequest = Optional.empty();

    /** Whether the leader may still get messages. */
    private boolean isOpen = true;

    /** Why this node forwards no more of the stream. */
    private Optional<Failure> cutShortBy = Optional.empty();

    /** Begins to forward a call whose first message was already requested. */
    Relay(
            EventLoop loop,
            ServerCall<Q, A> client,
            LeaderLine.Way way,
            Failures failures,
            long clusterId) {
        this(
                loop,
                client,
                way,
                failures,
                clusterId,
                () -> failures.of(new Failure.NotLeader(Optional.of(way.leader()))));
    }

    /**
     * The same to any member.
     *
     * @param unreachable the refusal if that member has not got the call
     */
    Relay(
            EventLoop loop,
            ServerCall<Q, A> client,
            LeaderLine.Way way,
            Failures failures,
            long clusterId,
            Supplier<StatusRuntimeException> unreachable) {
        this.unreachable = unreachable;
        this.loop = loop;
        this.client = client;
        this.way = way;
        this.failures = failures;
        this.leader =
                way.channel()
                        .newCall(
                                client.getMethodDescriptor(),
                                CallOptions.DEFAULT
                                        .withMaxInboundMessageSize(Integer.MAX_VALUE)
                                        .withStreamTracerFactory(departure));
        this.patience =
                loop.schedule(this::checkDeparture, CONNECT_MILLIS_MAX, TimeUnit.MILLISECONDS);
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        GroupHeader.addTo(headers, failures.group().value());
        leader.start(this.new Answers(), headers);
        leader.request(1);
        if (!isUnary()) Metered.ofCall().whenTooMuch(() -> cutShort(Bounding.TOO_MANY_REQUESTS));
    }

    boolean isUnary() {
        return client.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    }

    private void checkDeparture() {
        if (!departure.hasLeft) cancel("no connection to the leader");
    }

    private void cancel(String why) {
        isOpen = false;
        isCancelled = true;
        leader.cancel(why, null);
        // If the connection has ended, cancelling does nothing, and unread responses keep their
        // buffers.
        leader.request(Integer.MAX_VALUE);
    }

    /**
     * Forwards nothing more of a stream. The client may be refused only after the leader's responses
     * to everything before, because it treats an operation without a response as not done.
     */
    void cutShort(Failure why) {
        if (!isOpen) return;
        cutShortBy = Optional.of(why);
        onHalfClose();
    }

    @Override
    public void onMessage(Q request) {
        if (!isOpen) return;
        if (!isUnary()) leader.sendMessage(request);
        else if (onlyRequest.isEmpty()) onlyRequest = Optional.of(request);
        else cancel("the client has sent a second request");
        isRequestDue = true;
        askClient();
    }

    private void askClient() {
        if (!isRequestDue || !leader.isReady()) return;
        isRequestDue = false;
        client.request(1);
    }

    @Override
    public void onHalfClose() {
        if (!isOpen) return;
        isOpen = false;
        onlyRequest.ifPresent(leader::sendMessage);
        onlyRequest = Optional.empty();
        leader.halfClose();
    }

    @Override
    public void onReady() {
        askLeader();
    }

    private void askLeader() {
        if (!isAnswerDue || !client.isReady()) return;
        isAnswerDue = false;
        leader.request(1);
    }

    @Override
    public void onCancel() {
        cancel("the client has ended the call");
    }

    private void ended(Status status, Metadata trailers) {
        patience.cancel(false);
        if (status.isOk() && cutShortBy.isPresent()) {
            refuse(failures.of(cutShortBy.get()));
        } else if (status.isOk() || isTyped(status, trailers)) {
            client.close(status, trailers);
        } else {
            refusal(status)
                    .ifPresentOrElse(this::refuse, () -> client.close(status, new Metadata()));
        }
    }

    private void refuse(StatusRuntimeException why) {
        client.close(why.getStatus(), why.getTrailers());
    }

    private static boolean isTyped(Status status, Metadata trailers) {
        var rpc = StatusProto.fromStatusAndTrailers(status, trailers);
        return rpc != null && rpc.getDetailsCount() > 0;
    }

    /**
     * What a client learns if the leader has not answered. A stream ends without a type: its
     * clients take a typed end as a promise that nothing else of the stream was done.
     */
    private Optional<StatusRuntimeException> refusal(Status status) {
        boolean isOlderRelease = status.getCode() == Status.Code.UNIMPLEMENTED;
        if (!departure.hasLeft || isOlderRelease) return Optional.of(unreachable.get());
        if (!isUnary()) return Optional.empty();
        String lost = "this member has handed the request on to " + way.leader();
        return Optional.of(failures.of(new Failure.OutcomeUnknown(lost + ", and got no answer")));
    }

    /** What the leader sends. */
    private final class Answers extends ClientCall.Listener<A> {

        @Override
        public void onHeaders(Metadata headers) {
            client.sendHeaders(new Metadata());
        }

        @Override
        public void onMessage(A answer) {
            if (isCancelled) return;
            client.sendMessage(answer);
            isAnswerDue = true;
            askLeader();
        }

        @Override
        public void onReady() {
            askClient();
        }

        /** Comes from gRPC's own thread if the leader's name cannot be resolved. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            if (loop.inEventLoop()) ended(status, trailers);
            else loop.execute(() -> ended(status, trailers));
        }
    }

    /** Records whether any part of a call was sent to the leader. */
    private static final class Departure extends ClientStreamTracer.Factory {

        private volatile boolean hasLeft;

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(io.grpc.Attributes transport, Metadata sent) {
                    hasLeft = true;
                }
            };
        }
    }
}
