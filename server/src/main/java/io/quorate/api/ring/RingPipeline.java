package io.quorate.api.ring;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.kv.PipelineFailures;
import io.quorate.api.kv.PipelineLimits;
import io.quorate.auth.Permit;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.core.access.Access;
import io.quorate.transport.Responses;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineFailure;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * A pipeline stream to a ring, which takes exactly one unordered batch. Each operation is served
 * like a call of its own. A second batch would have to wait, and the wait would not count toward
 * its writes' timeouts. Runs on the event loop.
 */
final class RingPipeline implements StreamObserver<PipelineRequest> {

    private final RingKvService service;
    private final ServerCallStreamObserver<PipelineResponse> call;
    private final CallMemory memory;
    private final CallListener calls;
    private final GrpcErrors failures;
    private final Permit permit = Permit.ofCall();
    private final CallMeter meter = CallMeter.ofCall();
    private final List<Result<?>> results = new ArrayList<>();

    private boolean isBegun;
    private long begunNanos;
    private long requestBytes;
    private int unanswered;
    private int gets;
    private long resultBytes;

    RingPipeline(
            RingKvService service,
            ServerCallStreamObserver<PipelineResponse> call,
            CallMemory memory,
            CallListener calls,
            GrpcErrors failures) {
        this.service = service;
        this.call = call;
        this.memory = memory;
        this.calls = calls;
        this.failures = failures;
    }

    /** Sets up the stream, and requests its one batch from the client. */
    RingPipeline open() {
        meter.onOverload(() -> refuse(failures.of(MemoryLimiter.TOO_MANY_REQUESTS)));
        call.disableAutoRequest();
        call.setOnCancelHandler(() -> isBegun = true);
        call.request(1);
        return this;
    }

    @Override
    public void onNext(PipelineRequest batch) {
        if (meter.isOverloaded()) refuse(failures.of(MemoryLimiter.TOO_MANY_REQUESTS));
        if (!batch.getUnordered()) refuse(KeyspaceErrors.needsConsensus("ordered pipeline"));
        PipelineLimits.whyInvalid(batch).ifPresent(this::refuse);
        if (!isBegun) begin(batch);
    }

    @Override
    public void onError(Throwable gone) {}

    @Override
    public void onCompleted() {
        // Test isBegun here too: every stream ends here, and building an unused error would cost a
        // stack trace.
        if (!isBegun) refuse(GrpcErrors.invalid("the stream has no batch"));
    }

    /** Ends the stream, unless its batch has begun or it has ended. */
    private void refuse(StatusRuntimeException why) {
        if (!isBegun) call.onError(why);
        isBegun = true;
    }

    /**
     * Starts the batch. Its memory stays charged until the ring replies, even if the client has
     * gone.
     */
    private void begin(PipelineRequest batch) {
        isBegun = true;
        begunNanos = System.nanoTime();
        unanswered = batch.getOperationsCount();
        requestBytes = meter.memoryBytes(batch);
        var _ = memory.requests().acquire(requestBytes);
        batch.getOperationsList().forEach(this::begin);
    }

    private void begin(PipelineOperation operation) {
        if (operation.hasGet()) gets++;
        Access access = permit.authorize(operation);
        if (access != Access.ALLOWED) {
            fail(AccessErrors.of(access));
            return;
        }
        switch (operation.getOperationCase()) {
            case PUT -> serve(operation.getPut(), service::put, PipelineResult.Builder::setPut);
            case DELETE ->
                    serve(
                            operation.getDelete(),
                            service::delete,
                            PipelineResult.Builder::setDelete);
            case GET -> serve(operation.getGet(), service::get, PipelineResult.Builder::setGet);
            case TXN -> fail(KeyspaceErrors.needsConsensus("transaction"));
            case OPERATION_NOT_SET -> fail(PipelineLimits.emptyOperation());
        }
    }

    private <Q, A> void serve(
            Q request,
            BiConsumer<Q, StreamObserver<A>> method,
            BiFunction<PipelineResult.Builder, A, PipelineResult.Builder> wrap) {
        var result = new Result<>(wrap);
        results.add(result);
        Responses.checked(result, () -> method.accept(request, result));
    }

    private void fail(StatusRuntimeException why) {
        var result = new Result<PipelineFailure>(PipelineResult.Builder::setFailure);
        results.add(result);
        result.onError(why);
    }

    private void answered(int bytes) {
        resultBytes += bytes;
        memory.responses().pending(bytes);
        if (--unanswered > 0) return;
        memory.requests().release(requestBytes);
        memory.responses().pending(-resultBytes);
        long nanos = System.nanoTime() - begunNanos;
        int writes = results.size() - gets;
        if (gets > 0) calls.pipelined(CallListener.Kind.READ, gets, nanos);
        if (writes > 0) calls.pipelined(CallListener.Kind.WRITE, writes, nanos);
        if (!call.isCancelled()) send();
    }

    private void send() {
        var response = PipelineResponse.newBuilder();
        long bytes = 0;
        for (Result<?> result : results) {
            if (bytes >= PipelineLimits.RESPONSE_BYTES) {
                call.onNext(response.build());
                response.clear();
                bytes = 0;
            }
            response.addResults(result.encoded);
            bytes += result.encoded.getSerializedSize();
        }
        call.onNext(response.build());
        call.onCompleted();
    }

    /** Collects one operation's response, in place of a call's response observer. */
    private final class Result<A> implements StreamObserver<A> {

        private final BiFunction<PipelineResult.Builder, A, PipelineResult.Builder> wrap;
        private PipelineResult encoded = PipelineResult.getDefaultInstance();

        Result(BiFunction<PipelineResult.Builder, A, PipelineResult.Builder> wrap) {
            this.wrap = wrap;
        }

        @Override
        public void onNext(A response) {
            PipelineResult result = wrap.apply(PipelineResult.newBuilder(), response).build();
            if (result.hasGet() && !memory.responses().hasCapacityFor(result))
                onError(failures.of(MemoryLimiter.TOO_MANY_RESPONSES));
            else set(result);
        }

        /**
         * Records the operation's failure. Also counts it as a failed call in the metrics, which
         * would otherwise miss it, because the stream itself ends with OK.
         */
        @Override
        public void onError(Throwable cause) {
            var why = (StatusRuntimeException) cause;
            String code = why.getStatus().getCode().name();
            calls.handled(KvGrpc.SERVICE_NAME, "Pipeline", CallListener.Shape.STREAM, code, 0);
            set(PipelineResult.newBuilder().setFailure(PipelineFailures.of(why)).build());
        }

        @Override
        public void onCompleted() {}

        private void set(PipelineResult result) {
            encoded = result;
            answered(result.getSerializedSize());
        }
    }
}
