package io.quorate.client;

import com.google.protobuf.Any;
import com.google.protobuf.MessageLite;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.client.core.PipelineMachine;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineFailure;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.QuorumOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An unordered batch of attempts from several calls to a quorum keyspace. Each call sees its
 * attempt as an ordinary gRPC call, so the same retry rules apply. Runs on the event loop.
 */
final class RingBatch extends ClientCall.Listener<PipelineResponse> {

    /**
     * The most operations in a batch. It is small, so that several batches in flight keep the
     * client, the member and its disk busy at once.
     */
    private static final int OPERATIONS_MAX = 64;

    /**
     * What all attempts of a batch must have in common. A member answers them together, so they
     * must wait for the same replicas, with the same timeout.
     */
    record Key(
            Link link,
            Authenticator.Bearer bearer,
            MethodDescriptor<?, ?> method,
            QuorumOptions quorum,
            Consistency level,
            long timeoutNanos) {}

    private final GroupContext group;
    private final Link link;
    private final List<Attempt<?, ?>> attempts = new ArrayList<>();
    private final PipelineRequest.Builder request = PipelineRequest.newBuilder().setUnordered(true);
    private Optional<ClientCall<PipelineRequest, PipelineResponse>> call = Optional.empty();
    private int bytes;
    private int answered;

    RingBatch(GroupContext group, Link link) {
        this.group = group;
        this.link = link;
    }

    boolean isFull() {
        return attempts.size() == OPERATIONS_MAX || bytes >= PipelineMachine.BATCH_BYTES_MAX;
    }

    /**
     * @param requests builds the request again, with the time that is left
     */
    <Q extends MessageLite, R> ClientCall<Q, R> newAttempt(
            KvMethod<Q, R, ?> verb, Supplier<Q> requests) {
        return new Attempt<>(verb, requests);
    }

    /**
     * Sends the batch, or fails it if there is no connection: its requests say how much time is
     * left, which would be wrong after waiting for one.
     */
    void send() {
        if (haveAllEnded()) return;
        if (!link.isReady(System.nanoTime())) {
            attempts.forEach(Attempt::endUnsent);
            return;
        }
        var headers = new Metadata();
        headers.merge(attempts.get(0).headers);
        var made = link.channel().newCall(KvGrpc.getPipelineMethod(), CallOptions.DEFAULT);
        call = Optional.of(made);
        made.start(this, headers);
        made.request(Integer.MAX_VALUE);
        made.sendMessage(request.build());
        made.halfClose();
    }

    private boolean haveAllEnded() {
        return attempts.stream().allMatch(attempt -> attempt.isEnded);
    }

    @Override
    public void onMessage(PipelineResponse response) {
        for (PipelineResult result : response.getResultsList()) {
            if (answered < attempts.size()) attempts.get(answered++).answer(result);
        }
    }

    /**
     * gRPC calls this on the event loop or, if it could not look a name up, on the resolver's
     * thread.
     */
    @Override
    public void onClose(Status status, Metadata trailers) {
        group.core().execute(() -> closed(status, trailers));
    }

    private void closed(Status status, Metadata trailers) {
        call = Optional.empty();
        boolean isUnsupported =
                ErrorDecoder.detail(status, trailers)
                        .filter(detail -> detail.getReason() == ErrorReason.UNSUPPORTED)
                        .isPresent();
        if (isUnsupported) group.ringBatches().pause(System.nanoTime());
        for (Attempt<?, ?> attempt : attempts.subList(answered, attempts.size())) {
            if (isUnsupported) attempt.sendAlone();
            else attempt.end(status, trailers);
        }
    }

    /** Converts an operation's failure to a gRPC status. The client reads only the detail. */
    private static StatusRuntimeException status(PipelineFailure failure) {
        Any detail =
                Any.newBuilder()
                        .setTypeUrl(ErrorDecoder.DETAIL_TYPE)
                        .setValue(failure.getDetail().toByteString())
                        .build();
        return StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.newBuilder()
                        .setCode(Status.Code.UNKNOWN.value())
                        .setMessage(failure.getMessage())
                        .addDetails(detail)
                        .build());
    }

    private final class Attempt<Q extends MessageLite, R> extends ClientCall<Q, R> {

        private final KvMethod<Q, R, ?> verb;
        private final Supplier<Q> requests;
        private Listener<R> listener;
        private Metadata headers;
        private Optional<ClientCall<Q, R>> alone = Optional.empty();
        private boolean isEnded;

        Attempt(KvMethod<Q, R, ?> verb, Supplier<Q> requests) {
            this.verb = verb;
            this.requests = requests;
        }

        @Override
        public void start(Listener<R> told, Metadata itsHeaders) {
            listener = told;
            headers = itsHeaders;
        }

        @Override
        public void sendMessage(Q message) {
            attempts.add(this);
            request.addOperations(verb.operation(message));
            bytes += message.getSerializedSize();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void halfClose() {}

        /**
         * Cancels the attempt. The listener is notified in a later task, because its own code may
         * be running right now.
         */
        @Override
        public void cancel(String message, Throwable cause) {
            alone.ifPresent(Link::cancel);
            if (isEnded) return;
            isEnded = true;
            Status cancelled = Status.CANCELLED.withDescription(message);
            group.core().executeLater(() -> listener.onClose(cancelled, new Metadata()));
            if (haveAllEnded()) call.ifPresent(Link::cancel);
        }

        void answer(PipelineResult result) {
            if (isEnded) return;
            if (result.hasFailure()) {
                StatusRuntimeException why = status(result.getFailure());
                end(why.getStatus(), why.getTrailers());
                return;
            }
            if (result.getResultCase() == verb.resultCase())
                listener.onMessage(verb.response().apply(result));
            end(Status.OK, new Metadata());
        }

        void end(Status status, Metadata trailers) {
            if (isEnded) return;
            isEnded = true;
            listener.onClose(status, trailers);
        }

        /** Fails the attempt as not done, as the connection closed. Its call tries elsewhere. */
        void endUnsent() {
            var detail =
                    ErrorDetail.newBuilder()
                            .setOutcome(OperationOutcome.NOT_DONE)
                            .setReason(ErrorReason.MEMBER_UNREACHABLE);
            var failure =
                    PipelineFailure.newBuilder()
                            .setDetail(detail)
                            .setMessage("the connection closed");
            answer(PipelineResult.newBuilder().setFailure(failure).build());
        }

        /** Resends the attempt as a separate gRPC call, with the same listener. */
        void sendAlone() {
            if (!link.isReady(System.nanoTime())) endUnsent();
            if (isEnded) return;
            isEnded = true;
            ClientCall<Q, R> own = link.channel().newCall(verb.method(), CallOptions.DEFAULT);
            alone = Optional.of(own);
            own.start(listener, headers);
            own.request(1);
            own.sendMessage(requests.get());
            own.halfClose();
        }
    }
}
