package io.quorate.adapter.grpc.memory;

import com.google.protobuf.MessageLite;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.replica.Failure;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.ChangeResponse;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.LockResponse;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TxnResponse;

import java.util.Optional;

/**
 * Sheds load under overload. It refuses requests and responses for which there is no memory: a request before anything handles it, and the single response of a read. The client of a write that was done learns that it was done, but
 * not what the write found. A request on a stream counts until the stream takes it over.
 */
public final class Bounding implements ServerInterceptor {

    public static final Failure TOO_MANY_REQUESTS = new Failure.Overloaded("bytes of requests");
    private static final Failure TOO_MANY_CALLS = new Failure.Overloaded("calls");
    private static final Failure TOO_MANY_ANSWERS = new Failure.Overloaded("bytes of answers");

    private final CallMemory memory;
    private final Failures failures;

    public Bounding(CallMemory memory, Failures failures) {
        this.memory = memory;
        this.failures = failures;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (memory.hasTooManyCalls()) {
            StatusRuntimeException why = failures.of(TOO_MANY_CALLS);
            call.close(why.getStatus(), why.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        var bounded = new Bounded<>(call, Metered.ofCall());
        ServerCall.Listener<Q> listener = next.startCall(bounded, headers);
        return call.getMethodDescriptor().getType().clientSendsOneMessage()
                ? new Requests<>(listener, bounded)
                : new Streamed<>(listener, bounded);
    }

    private final class Bounded<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Metered metered;
        private boolean isBegun;
        private boolean isRefused;
        private boolean isClosed;

        /**
         * The response of a unary call waits here for the call's end. gRPC would keep it in a buffer
         * until then, and never free the buffer if the client cancels first.
         */
        private Optional<A> onlyAnswer = Optional.empty();

        Bounded(ServerCall<Q, A> call, Metered metered) {
            super(call);
            this.metered = metered;
            metered.whenTooMuch(this::refuse);
        }

        /** Whether the request may be handled now. If not, this has answered it. */
        boolean begin() {
            if (metered.isTooMuch()) refuse();
            isBegun = !isRefused;
            return isBegun;
        }

        private void refuse() {
            if (isBegun || isClosed) return;
            end(failures.of(TOO_MANY_REQUESTS));
        }

        private void end(StatusRuntimeException why) {
            close(why.getStatus(), why.getTrailers());
            isRefused = true;
        }

        /** Whether the next request of a stream may be handled now. From then on it counts. */
        boolean takeNext() {
            metered.release();
            return !isRefused;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!isRefused) super.sendHeaders(headers);
        }

        @Override
        public void sendMessage(A answer) {
            if (isRefused) return;
            if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
                super.sendMessage(answer);
            } else if (isLarge(answer) && !memory.answers().hasRoom()) {
                end(
                        receipt(answer)
                                .map(Bounding::notTold)
                                .orElseGet(() -> failures.of(TOO_MANY_ANSWERS)));
            } else {
                onlyAnswer = Optional.of(answer);
            }
        }

        /**
         * Does not close a call that gRPC has ended itself, because a message was too long. The
         * second end would break the connection, with all calls of that client.
         */
        @Override
        public void close(Status status, Metadata trailers) {
            // gRPC keeps a stream's incomplete request until the end has left, behind all responses.
            if (getMethodDescriptor().getType().clientSendsOneMessage()) metered.release();
            if (isRefused || isCancelled()) return;
            isClosed = true;
            onlyAnswer.ifPresent(super::sendMessage);
            onlyAnswer = Optional.empty();
            super.close(status, trailers);
        }
    }

    /** The header of a large response, if the response reports a change. */
    private static Optional<ResponseHeader> receipt(Object answer) {
        return switch (answer) {
            case PutResponse put -> Optional.of(put.getHeader());
            case DeleteResponse delete -> Optional.of(delete.getHeader());
            case TxnResponse txn -> Optional.of(txn.getHeader());
            case LockResponse lock -> Optional.of(lock.getHeader());
            case CampaignResponse campaign -> Optional.of(campaign.getHeader());
            case ChangeResponse members -> Optional.of(members.getHeader());
            default -> Optional.empty();
        };
    }

    private static StatusRuntimeException notTold(ResponseHeader receipt) {
        return Failures.status(
                Code.RESOURCE_EXHAUSTED,
                "the write is done; there is no memory for its answer",
                ErrorDetail.newBuilder()
                        .setReason(ErrorReason.ANSWER_NOT_KEPT)
                        .setOutcome(OperationOutcome.DONE)
                        .setReceipt(receipt));
    }

    private static boolean isLarge(Object answer) {
        return answer instanceof MessageLite message
                && message.getSerializedSize() > AnswerRoom.SMALL_BYTES_MAX;
    }

    /** Ignores everything that a refused call still sends. */
    private static final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {

        private final Bounded<Q, ?> call;

        Requests(ServerCall.Listener<Q> listener, Bounded<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onHalfClose() {
            if (call.begin()) super.onHalfClose();
        }
    }

    /** A stream can be answered or ended at any time. */
    private static final class Streamed<Q> extends SimpleForwardingServerCallListener<Q> {

        private final Bounded<Q, ?> call;

        Streamed(ServerCall.Listener<Q> listener, Bounded<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q request) {
            if (call.takeNext()) super.onMessage(request);
        }
    }
}
