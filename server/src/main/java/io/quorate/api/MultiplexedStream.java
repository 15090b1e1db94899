package io.quorate.api;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.channel.EventLoop;
import io.quorate.call.GrpcErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.call.memory.RequestBudget;
import io.quorate.transport.Responses;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResponseFrame;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.RedirectHeader;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * One gRPC stream that multiplexes several of a client's {@code Kv.Pipeline} calls. A Pipeline call
 * is a streaming RPC that carries batches of operations; a {@link MultiplexedPipeline} serves each
 * such call. Results that the calls produce in the same event loop iteration are sent in one
 * response. Runs on the event loop.
 */
final class MultiplexedStream extends ServerCall.Listener<MultiplexRequest> {

    private static final int REQUEST_FRAMES_MAX = 4_096;

    /**
     * The limit on queued request bytes, summed over all calls on this stream. It has room for four
     * batches of the maximum size. Above the limit, the call with the largest queue fails.
     * Backpressure on just that call is impossible, because all calls share the stream's flow
     * control.
     */
    private static final int WAITING_BYTES_MAX = 8 << 20;

    /**
     * The bytes added to the size of each frame (a client's message for one multiplexed call), to
     * account for the fixed cost of storing and processing the frame.
     */
    private static final int FRAME_BYTES = 128;

    /**
     * How many bytes of frames one event loop task handles. The remaining frames wait until the
     * loop has polled its sockets.
     */
    private static final int BYTES_PER_TASK = 64 << 10;

    /** A response is sent as soon as it has this many bytes. */
    private static final int RESPONSE_BYTES = 256 << 10;

    final LocalClient local;
    final ServerCall<MultiplexRequest, MultiplexResponse> call;
    final Context context = Context.current();
    private final MultiplexService multiplexer;
    private final EventLoop loop;
    private final Metadata headers;
    private final CallMeter meter = CallMeter.ofCall();
    private final Map<Long, MultiplexedPipeline> open = new LinkedHashMap<>();
    private final Queue<PipelineRequestFrame> unhandled = new ArrayDeque<>();
    private final MultiplexResponse.Builder response = MultiplexResponse.newBuilder();

    /**
     * The completion callbacks of multiplexed calls that have ended. The callbacks run once the
     * client has read those calls' last results.
     */
    private final List<Runnable> afterRead = new ArrayList<>();

    /**
     * The memory budget to which this stream's queued requests ({@link #waitingBytes}) were
     * charged. Those bytes must be released to the same budget. The budget is saved here because
     * {@code meter.budget()} returns a different budget once the caller is authenticated.
     */
    private RequestBudget budget = meter.budget();

    private long waitingBytes;
    private long responseBytes;
    private boolean isHandlingDue;
    private boolean isRequested;
    private boolean isFlushDue;
    private boolean hasClientEnded;
    private boolean isClosed;

    /** The error with which this stream will end, once all the calls that it carries have ended. */
    private Optional<StatusRuntimeException> refusal = Optional.empty();

    MultiplexedStream(
            MultiplexService multiplexer,
            ServerCall<MultiplexRequest, MultiplexResponse> call,
            Metadata headers) {
        this.multiplexer = multiplexer;
        this.local = multiplexer.local;
        this.loop = local.loop();
        this.call = call;
        this.headers = headers;
    }

    void start() {
        meter.onOverload(() -> endWith(overloaded()));
        call.sendHeaders(new Metadata());
        call.sendMessage(MultiplexResponse.getDefaultInstance());
        proceed();
    }

    private StatusRuntimeException overloaded() {
        return multiplexer.errors.of(MemoryLimiter.TOO_MANY_REQUESTS);
    }

    @Override
    public void onMessage(MultiplexRequest request) {
        if (request.getFramesCount() > REQUEST_FRAMES_MAX)
            endWith(GrpcErrors.invalid("a request has at most " + REQUEST_FRAMES_MAX + " frames"));
        if (isClosed || refusal.isPresent()) return;
        if (waitingBytes == 0) budget = meter.budget();
        for (PipelineRequestFrame frame : request.getFramesList()) {
            addWaiting(bytesOf(frame));
            unhandled.add(frame);
        }
        isRequested = false;
        proceed();
    }

    static int bytesOf(PipelineRequestFrame frame) {
        return FRAME_BYTES + frame.getBatch().size();
    }

    /**
     * Counts {@code change} more queued bytes against the node's memory limit for requests. A
     * negative value releases bytes.
     */
    void addWaiting(long change) {
        waitingBytes += change;
        var _ = budget.acquire(change);
    }

    /**
     * Handles up to {@link #BYTES_PER_TASK} bytes of queued frames (the client's messages for
     * individual calls). Once the queue is empty, asks gRPC for the next request. Pauses while the
     * client is not reading responses, so that responses do not pile up.
     */
    private void proceed() {
        if (isClosed || isHandlingDue || refusal.isPresent()) return;
        for (int work = 0; work < BYTES_PER_TASK && !unhandled.isEmpty() && call.isReady(); ) {
            PipelineRequestFrame frame = unhandled.remove();
            work += bytesOf(frame);
            addWaiting(-bytesOf(frame));
            handle(frame);
        }
        if (!unhandled.isEmpty()) {
            if (call.isReady()) proceedAfterSockets();
            return;
        }
        limitWaiting();
        if (hasClientEnded) {
            List.copyOf(open.values()).forEach(MultiplexedPipeline::halfClose);
            flushLater();
        } else if (!isRequested && call.isReady()) {
            isRequested = true;
            call.request(1);
        }
    }

    /**
     * Calls {@link #proceed} again after the event loop has polled its sockets. The call is
     * scheduled with a tiny delay, because Netty polls the sockets before it runs scheduled tasks.
     */
    private void proceedAfterSockets() {
        isHandlingDue = true;
        Runnable next =
                () -> {
                    isHandlingDue = false;
                    proceed();
                };
        var _ = loop.schedule(next, 1, TimeUnit.MICROSECONDS);
    }

    /**
     * Fails the multiplexed call that has the most queued bytes. Repeats until the remaining queues
     * fit both this stream's limit and the node's memory limit for requests.
     */
    private void limitWaiting() {
        while (waitingBytes > WAITING_BYTES_MAX
                || (waitingBytes > 0 && budget.held() > budget.bytesMax()))
            Collections.max(
                            open.values(),
                            Comparator.comparingLong(MultiplexedPipeline::waitingBytes))
                    .refuseRest(overloaded());
    }

    private void handle(PipelineRequestFrame frame) {
        Optional<MultiplexedPipeline> pipeline = Optional.ofNullable(open.get(frame.getId()));
        switch (frame.getKindCase()) {
            case OPEN -> {
                if (pipeline.isEmpty()) open(frame.getId(), frame.getOpen());
                else endWith(GrpcErrors.invalid("a pipeline with this id is open already"));
            }
            case BATCH -> pipeline.ifPresent(target -> target.receive(frame));
            case HALF_CLOSE -> pipeline.ifPresent(MultiplexedPipeline::halfClose);
            case CANCEL -> pipeline.ifPresent(_ -> open.remove(frame.getId()).cancel());
            case KIND_NOT_SET -> endWith(GrpcErrors.invalid("a frame is empty or unknown"));
        }
    }

    private void open(long id, PipelineRequestFrame.Open fields) {
        var metadata = new Metadata();
        metadata.merge(headers);
        // Add this multiplexed call's own headers after the stream's headers, so that the call's
        // headers take precedence: gRPC's Metadata.get returns the last value of a repeated header.
        if (fields.getGroup() != 0)
            metadata.put(GroupHeader.KEY, Integer.toUnsignedString(fields.getGroup()));
        if (fields.getRedirect()) RedirectHeader.addTo(metadata);
        var pipeline = new MultiplexedPipeline(this, id, metadata);
        open.put(id, pipeline);
        pipeline.start(metadata);
    }

    void send(long id, PipelineResponse results) {
        // A result proves that the dispatcher has accepted the caller, so the memory limits for
        // unauthenticated callers no longer apply.
        meter.setUnauthenticated(false);
        send(PipelineResponseFrame.newBuilder().setId(id).setResults(results).build());
    }

    /**
     * Sends the final status of one multiplexed call. All calls on the stream share one credential,
     * so an {@code UNAUTHENTICATED} status ends the whole stream.
     *
     * @param complete the call's completion callback. It runs only after the client has read the
     *     call's results. Until then, those results count toward the user's limits, as with an
     *     ordinary gRPC call
     */
    void ended(long id, Status status, Metadata trailers, Runnable complete) {
        open.remove(id);
        afterRead.add(complete);
        var rpc = StatusProto.fromStatusAndTrailers(status, trailers);
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
            // Tell the client that the stream is ending, in the same response as the
            // UNAUTHENTICATED status. The client retries a refused call at once. Without this
            // notice, the client would retry on this same stream, be refused again, and give up.
            response.setIsEnding(true);
            loop.execute(() -> endWith(status.asRuntimeException(trailers)));
        }
        send(PipelineResponseFrame.newBuilder().setId(id).setStatus(rpc.toByteString()).build());
    }

    private void send(PipelineResponseFrame frame) {
        if (isClosed) return;
        response.addFrames(frame);
        responseBytes += frame.getSerializedSize();
        if (responseBytes >= RESPONSE_BYTES) sendResponse();
        flushLater();
    }

    /**
     * Defers the flush to a later event loop task. Other calls on this stream can then add their
     * results to the same response.
     */
    private void flushLater() {
        if (isFlushDue) return;
        isFlushDue = true;
        loop.execute(this::flush);
    }

    private void flush() {
        isFlushDue = false;
        if (isClosed) return;
        if (response.getFramesCount() > 0 || response.getIsEnding()) sendResponse();
        if (call.isReady()) runAfterRead();
        boolean isOver = refusal.isPresent() || (hasClientEnded && unhandled.isEmpty());
        if (!isOver || !open.isEmpty()) return;
        isClosed = true;
        if (refusal.isPresent()) Responses.refuse(call, refusal.get());
        else call.close(Status.OK, new Metadata());
    }

    private void runAfterRead() {
        List<Runnable> due = List.copyOf(afterRead);
        afterRead.clear();
        due.forEach(Runnable::run);
    }

    private void sendResponse() {
        MultiplexResponse whole = response.build();
        response.clear();
        responseBytes = 0;
        call.sendMessage(whole);
    }

    /**
     * Ends the stream with an error, and drops the batches of operations that are still queued.
     * Batches that are already running complete, and their results are sent. Each call on the
     * stream then fails with the given error.
     */
    void endWith(StatusRuntimeException why) {
        if (isClosed || refusal.isPresent()) return;
        refusal = Optional.of(why);
        dropUnhandled();
        List.copyOf(open.values()).forEach(pipeline -> pipeline.refuseRest(why));
        response.setIsEnding(true);
        flushLater();
    }

    private void dropUnhandled() {
        while (!unhandled.isEmpty()) addWaiting(-bytesOf(unhandled.remove()));
    }

    @Override
    public void onHalfClose() {
        hasClientEnded = true;
        proceed();
    }

    @Override
    public void onReady() {
        if (!afterRead.isEmpty()) flushLater();
        List.copyOf(open.values()).forEach(MultiplexedPipeline::ready);
        proceed();
    }

    @Override
    public void onCancel() {
        isClosed = true;
        dropUnhandled();
        response.clear();
        List<MultiplexedPipeline> all = List.copyOf(open.values());
        open.clear();
        all.forEach(MultiplexedPipeline::cancel);
        runAfterRead();
        multiplexer.streams.remove(this);
    }

    /**
     * Cancels any multiplexed calls that are still open. Calls can still be open if gRPC itself
     * closed the stream, for example because a request was too large.
     */
    @Override
    public void onComplete() {
        onCancel();
    }
}
