package io.quorate.call.memory;

import com.google.protobuf.Message;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Responses;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Sheds load when memory is short. It refuses requests before they are handled, and drops the
 * responses of unary calls. A write whose response is dropped is still reported as done, without
 * its results. The memory of a streamed request is counted here only until the request reaches the
 * service, which counts it from then on.
 *
 * @param isReadOnly tells whether a method changes no data
 */
public record MemoryLimiter(
        CallMemory memory, GrpcErrors failures, Predicate<MethodDescriptor<?, ?>> isReadOnly)
        implements ServerInterceptor {

    public static final Failure TOO_MANY_REQUESTS = new Failure.Overloaded("bytes of requests");
    private static final Failure TOO_MANY_CALLS = new Failure.Overloaded("calls");
    public static final Failure TOO_MANY_RESPONSES = new Failure.Overloaded("bytes of answers");

    /** How much gRPC buffers for a stream before it says that the stream is not ready. */
    private static final int READY_BYTES_MAX = 32 << 10;

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CallMeter meter = CallMeter.ofCall();
        if (memory.hasTooManyCalls(meter))
            return Responses.refuse(call, failures.of(TOO_MANY_CALLS));
        var limited = new LimitedCall<>(call, meter);
        ServerCall.Listener<Q> listener = next.startCall(limited, headers);
        return call.getMethodDescriptor().getType().clientSendsOneMessage()
                ? limited.unaryListener(listener)
                : limited.streamListener(listener);
    }

    private final class LimitedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final CallMeter meter;
        private boolean isStarted;
        private boolean isRefused;
        private boolean isAborted;
        private boolean isClosed;

        /**
         * The response of a unary call, held here until the call is closed. gRPC would buffer an
         * early response until the close anyway, and would leak that buffer if the client cancels.
         */
        private Optional<A> unaryResponse = Optional.empty();

        LimitedCall(ServerCall<Q, A> call, CallMeter meter) {
            super(call);
            this.meter = meter;
            meter.onOverload(this::refuse);
            meter.onMalformed(this::abort);
        }

        /** Tells the meter when the client has read all responses so far. */
        private class DrainListener extends SimpleForwardingServerCallListener<Q> {

            DrainListener(Listener<Q> service) {
                super(service);
            }

            @Override
            public void onReady() {
                if (!isClosed && isReady()) meter.drained();
                super.onReady();
            }
        }

        /** The listener of a call with one request. It ignores all that a refused call sends. */
        Listener<Q> unaryListener(Listener<Q> service) {
            return new DrainListener(service) {
                @Override
                public void onMessage(Q request) {
                    if (!meter.hasDropped()) super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    if (meter.isOverloaded()) refuse();
                    isStarted = !isRefused;
                    if (isStarted) super.onHalfClose();
                }
            };
        }

        /** The listener of a stream, which drops requests once the call is refused. */
        Listener<Q> streamListener(Listener<Q> service) {
            return new DrainListener(service) {
                @Override
                public void onMessage(Q request) {
                    // The stream's service accounts for the request's memory from now on.
                    meter.release();
                    if (!isRefused && !meter.hasDropped()) super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    if (!isAborted) super.onHalfClose();
                }

                // Reports an aborted stream as canceled, so that the service frees its state.
                @Override
                public void onComplete() {
                    if (isAborted) super.onCancel();
                    else super.onComplete();
                }
            };
        }

        private void refuse() {
            if (isStarted || isClosed) return;
            end(failures.of(TOO_MANY_REQUESTS));
        }

        private void abort(Status why) {
            if (isClosed) return;
            close(why, new Metadata());
            isRefused = true;
            isAborted = true;
        }

        private void end(StatusRuntimeException why) {
            close(why.getStatus(), why.getTrailers());
            isRefused = true;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!isRefused) super.sendHeaders(headers);
        }

        @Override
        public void sendMessage(A response) {
            if (isRefused) return;
            if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
                sendToStream(response);
            } else if (response instanceof Message message
                    && !meter.isAdmitted()
                    && !meter.responses().hasCapacityFor(message)) {
                end(
                        isReadOnly.test(getMethodDescriptor())
                                ? failures.of(TOO_MANY_RESPONSES)
                                : responseDropped(message));
            } else {
                unaryResponse = Optional.of(response);
                meter.buffered(sizeOf(response), 0);
            }
        }

        private void sendToStream(A response) {
            super.sendMessage(response);
            if (isReady()) return;
            meter.buffered(sizeOf(response), READY_BYTES_MAX);
            // If this is not the event loop, that may have sent the response meanwhile.
            if (isReady()) meter.drained();
        }

        /**
         * Closes the call, unless gRPC has already closed it, for example because a message was too
         * long. Closing a call twice would break the connection, and so fail all calls of that
         * client.
         */
        @Override
        public void close(Status status, Metadata trailers) {
            // Release the memory now only if the call has a single request. On a stream, gRPC may
            // still hold a partly received request. gRPC frees that request only after sending all
            // responses and the final status.
            if (getMethodDescriptor().getType().clientSendsOneMessage()) meter.release();
            if (isRefused || isCancelled()) return;
            isClosed = true;
            unaryResponse.ifPresent(super::sendMessage);
            unaryResponse = Optional.empty();
            super.close(status, trailers);
        }
    }

    /**
     * The error that replaces a write's response, and keeps its header as a receipt. Unlike in the
     * table of errors, the code is that of a lack of memory.
     */
    private static StatusRuntimeException responseDropped(Message response) {
        var field = response.getDescriptorForType().findFieldByName("header");
        ResponseHeader receipt =
                field != null && response.getField(field) instanceof ResponseHeader header
                        ? header
                        : ResponseHeader.getDefaultInstance();
        return GrpcErrors.status(
                Code.RESOURCE_EXHAUSTED,
                "the write is done; there is no memory for its answer",
                ApiError.ANSWER_NOT_KEPT.detail().setReceipt(receipt));
    }

    private static int sizeOf(Object response) {
        return response instanceof Message message ? message.getSerializedSize() : 0;
    }
}
