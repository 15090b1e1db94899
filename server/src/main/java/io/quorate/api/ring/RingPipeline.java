package io.quorate.api.ring;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.kv.PipelineFailures;
import io.quorate.api.kv.PipelineResponder;
import io.quorate.auth.Permit;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener.Kind;
import io.quorate.call.CallListener.Shape;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Observers;
import io.quorate.call.WriteTimeouts;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.core.access.Access;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Serves the streaming {@code Pipeline} RPC for a quorum (leaderless) keyspace. Runs on the event
 * loop.
 *
 * <p>The RPC normally carries many batches of operations, but here it carries exactly one. The
 * batch's operations run independently and in any order. A second batch is not allowed because it
 * would have to wait for the first. Its writes could time out during that wait, and still take
 * effect afterwards.
 */
final class RingPipeline implements StreamObserver<PipelineRequest> {

    private final RingKvService service;
    private final ServerCallStreamObserver<PipelineResponse> call;
    private final Permit permit = Permit.ofCall();
    private final CallMeter meter = CallMeter.ofCall();
    private final List<Result> results = new ArrayList<>();

    private boolean isBegun;
    private long begunNanos;
    private long requestBytes;
    private int unanswered;
    private long resultBytes;

    /**
     * Sets up the stream, and asks gRPC for the client's first message: the only batch of
     * operations that this stream accepts.
     */
    RingPipeline(RingKvService service, ServerCallStreamObserver<PipelineResponse> call) {
        this.service = service;
        this.call = call;
        meter.onOverload(this::refuseAsOverloaded);
        call.disableAutoRequest();
        call.setOnCancelHandler(() -> isBegun = true);
        call.request(1);
    }

    private void refuseAsOverloaded() {
        refuse(service.replies.failures().of(MemoryLimiter.TOO_MANY_REQUESTS));
    }

    @Override
    public void onNext(PipelineRequest batch) {
        if (meter.isOverloaded()) refuseAsOverloaded();
        if (!batch.getUnordered()) refuse(KeyspaceErrors.needsConsensus("ordered pipeline"));
        PipelineFailures.whyInvalid(batch).ifPresent(this::refuse);
        if (!isBegun) begin(batch);
    }

    @Override
    public void onError(Throwable gone) {}

    @Override
    public void onCompleted() {
        // This check of isBegun repeats the one in refuse(). It saves building an exception, with
        // its costly stack trace, at the end of every normal stream.
        if (!isBegun) refuse(GrpcErrors.invalid("the stream has no batch"));
    }

    /** Fails the stream, unless the stream has already failed or its only batch has started. */
    private void refuse(StatusRuntimeException why) {
        if (!isBegun) call.onError(why);
        isBegun = true;
    }

    /**
     * Starts the batch's operations. The batch counts toward the node's memory limit for requests
     * until all its operations have finished, even if the client has disconnected.
     */
    private void begin(PipelineRequest batch) {
        isBegun = true;
        begunNanos = System.nanoTime();
        unanswered = batch.getOperationsCount();
        requestBytes = meter.memoryBytes(batch);
        var _ = service.memory.requests().acquire(requestBytes);
        batch.getOperationsList().forEach(this::begin);
    }

    private void begin(PipelineOperation operation) {
        var result = new Result(operation.hasGet() ? Kind.READ : Kind.WRITE);
        results.add(result);
        try {
            Access access = permit.authorize(operation);
            if (access != Access.ALLOWED) throw AccessErrors.of(access);
            if (WriteTimeouts.nanos(operation) == 0) throw WriteTimeouts.expired();
            switch (operation.getOperationCase()) {
                case PUT ->
                        service.put(operation.getPut(), result.of(PipelineResult.Builder::setPut));
                case DELETE ->
                        service.delete(
                                operation.getDelete(),
                                result.of(PipelineResult.Builder::setDelete));
                case GET ->
                        service.get(operation.getGet(), result.of(PipelineResult.Builder::setGet));
                case TXN -> throw KeyspaceErrors.needsConsensus("transaction");
                case OPERATION_NOT_SET -> throw PipelineFailures.emptyOperation();
            }
        } catch (StatusRuntimeException refusal) {
            result.fail(refusal);
        }
    }

    private void answered(int bytes) {
        resultBytes += bytes;
        service.memory.responses().pending(bytes);
        if (--unanswered > 0) return;
        service.memory.requests().release(requestBytes);
        service.memory.responses().pending(-resultBytes);
        var responder = new PipelineResponder((response, _) -> call.onNext(response));
        for (Result result : results) {
            responder.count(result.kind, begunNanos);
            if (!call.isCancelled()) responder.add(result.encoded);
        }
        responder.finish(service.calls);
        if (!call.isCancelled()) call.onCompleted();
    }

    private final class Result {

        private final Kind kind;
        private PipelineResult encoded = PipelineResult.getDefaultInstance();

        Result(Kind kind) {
            this.kind = kind;
        }

        /** An observer that stores one operation's response or error in this result. */
        <A> StreamObserver<A> of(
                BiFunction<PipelineResult.Builder, A, PipelineResult.Builder> set) {
            return Observers.of(
                    response -> succeed(set.apply(PipelineResult.newBuilder(), response).build()),
                    why -> fail((StatusRuntimeException) why));
        }

        private void succeed(PipelineResult result) {
            if (result.hasGet() && !service.memory.responses().hasCapacityFor(result))
                fail(service.replies.failures().of(MemoryLimiter.TOO_MANY_RESPONSES));
            else set(result);
        }

        /**
         * Records the operation's failure. Also counts it as a failed call in the metrics, which
         * would otherwise miss it, because the stream itself ends with OK.
         */
        void fail(StatusRuntimeException why) {
            String code = why.getStatus().getCode().name();
            service.calls.handled(KvGrpc.SERVICE_NAME, "Pipeline", Shape.STREAM, code, 0);
            set(PipelineResult.newBuilder().setFailure(PipelineFailures.of(why)).build());
        }

        private void set(PipelineResult result) {
            encoded = result;
            answered(result.getSerializedSize());
        }
    }
}
