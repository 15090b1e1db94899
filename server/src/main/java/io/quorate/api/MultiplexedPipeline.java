package io.quorate.api;

import com.google.protobuf.ByteString;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.PipelineResponse;

import java.io.FilterInputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * One call of {@code Kv.Pipeline}, the RPC that streams batches of operations, carried inside a
 * {@link MultiplexedStream}. To the dispatcher and the services, the call looks like an ordinary
 * gRPC call. Runs on the event loop.
 */
final class MultiplexedPipeline extends ServerCall<PipelineRequest, PipelineResponse> {

    private static final class BatchInput extends FilterInputStream implements KnownLength {
        BatchInput(ByteString batch) {
            super(batch.newInput());
        }
    }

    private final MultiplexedStream stream;
    private final long id;
    private final ServerMethodDefinition<PipelineRequest, PipelineResponse> method;
    private final List<ServerStreamTracer> tracers;
    private final Context context;

    /** The batches that the service has not asked for yet. */
    private final Queue<PipelineRequestFrame> waiting = new ArrayDeque<>();

    private Listener<PipelineRequest> service = new Listener<>() {};

    /**
     * The error to send instead of an OK status when the call ends. Set when queued batches were
     * dropped.
     */
    private Optional<StatusRuntimeException> refusal = Optional.empty();

    private long requested;
    private boolean isInService;
    private boolean hasLastBatch;
    private boolean isHalfClosed;
    private boolean isEnded;
    private boolean isCancelled;

    MultiplexedPipeline(MultiplexedStream stream, long id, Metadata headers) {
        this.stream = stream;
        this.id = id;
        this.method = stream.local.served(KvGrpc.getPipelineMethod());
        this.tracers = stream.local.newTracers(KvGrpc.getPipelineMethod(), headers);
        Context own = stream.context;
        for (ServerStreamTracer tracer : tracers) own = tracer.filterContext(own);
        this.context = own;
    }

    /** Starts the call. It may end before this method returns. */
    void start(Metadata headers) {
        toService(_ -> service = method.getServerCallHandler().startCall(this, headers));
        if (isReady()) ready();
    }

    void receive(PipelineRequestFrame batch) {
        if (hasLastBatch) return;
        stream.addWaiting(MultiplexedStream.bytesOf(batch));
        waiting.add(batch);
        deliver();
    }

    long waitingBytes() {
        return waiting.stream().mapToLong(MultiplexedStream::bytesOf).sum();
    }

    void halfClose() {
        hasLastBatch = true;
        deliver();
    }

    /**
     * Drops the queued request batches, and ends the call with {@code why}. The service first
     * answers the batches that it has already received.
     */
    void refuseRest(StatusRuntimeException why) {
        refusal = Optional.of(why);
        dropWaiting();
        halfClose();
    }

    void ready() {
        if (!isEnded) toService(Listener::onReady);
    }

    void cancel() {
        if (!end()) return;
        isCancelled = true;
        ended(Status.CANCELLED, Listener::onCancel);
    }

    @Override
    public void request(int messages) {
        requested += messages;
        if (!waiting.isEmpty()) deliver();
    }

    private void deliver() {
        if (!isInService) toService(_ -> {});
    }

    /**
     * Runs {@code event}, a callback such as {@code onReady}, on the service's listener. Then
     * passes the service as many queued batches as it has requested.
     */
    private void toService(Consumer<Listener<PipelineRequest>> event) {
        Context before = context.attach();
        isInService = true;
        try {
            event.accept(service);
            while (requested > 0 && !waiting.isEmpty()) {
                requested--;
                service.onMessage(parse(waiting.remove()));
            }
            if (!hasLastBatch || isHalfClosed || isEnded || !waiting.isEmpty()) return;
            isHalfClosed = true;
            service.onHalfClose();
        } finally {
            isInService = false;
            context.detach(before);
        }
    }

    /** Parses a batch, and charges it to the memory limit for requests, as gRPC would. */
    private PipelineRequest parse(PipelineRequestFrame frame) {
        stream.addWaiting(-MultiplexedStream.bytesOf(frame));
        for (ServerStreamTracer tracer : tracers) tracer.inboundWireSize(frame.getBatch().size());
        return method.getMethodDescriptor().parseRequest(new BatchInput(frame.getBatch()));
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(PipelineResponse results) {
        if (!isEnded) stream.send(id, results);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!end()) return;
        Optional<StatusRuntimeException> instead = refusal.filter(_ -> status.isOk());
        Status sent = instead.map(StatusRuntimeException::getStatus).orElse(status);
        Metadata details = instead.map(StatusRuntimeException::getTrailers).orElse(trailers);
        stream.ended(id, sent, details, () -> ended(sent, Listener::onComplete));
    }

    /**
     * Marks the call as ended, and frees its queued batches. Returns false if the call had ended
     * already.
     */
    private boolean end() {
        if (isEnded) return false;
        isEnded = true;
        dropWaiting();
        return true;
    }

    private void dropWaiting() {
        while (!waiting.isEmpty()) stream.addWaiting(-MultiplexedStream.bytesOf(waiting.remove()));
    }

    private void ended(Status status, Consumer<Listener<PipelineRequest>> event) {
        tracers.forEach(tracer -> tracer.streamClosed(status));
        toService(event);
    }

    @Override
    public boolean isReady() {
        return !isEnded && stream.call.isReady();
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public Attributes getAttributes() {
        return stream.call.getAttributes();
    }

    @Override
    public MethodDescriptor<PipelineRequest, PipelineResponse> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
