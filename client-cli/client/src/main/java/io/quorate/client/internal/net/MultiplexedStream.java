package io.quorate.client.internal.net;

import com.google.protobuf.Any;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.MultiplexRequest;
import io.quorate.v1.MultiplexResponse;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.PipelineResponseFrame;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.EpochHeader;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One gRPC stream that carries several {@link MultiplexedPipeline}s. What they send during one task
 * of the event loop leaves in one message. It ends with its last pipeline. Runs on the event loop.
 */
final class MultiplexedStream extends ClientCall.Listener<MultiplexResponse> {

    /** The size limit of a message with several frames: a quarter of what a server accepts. */
    private static final int REQUEST_BYTES_MAX = 512 << 10;

    /** The most frames in a message: a quarter of what a server accepts. */
    private static final int REQUEST_FRAMES_MAX = 1_024;

    /** The headers that all pipelines of a stream have in common, with the epoch. */
    private static final List<Metadata.Key<String>> SHARED =
            List.of(AuthorizationHeader.KEY, ClusterHeader.KEY);

    private final Multiplexer multiplexer;
    private final ClientCall<MultiplexRequest, MultiplexResponse> call;
    private final Metadata headers;
    private final Map<Long, MultiplexedPipeline> pipelines = new LinkedHashMap<>();

    /** The pipelines that wait until they may send. The one that has waited longest goes first. */
    private final Set<MultiplexedPipeline> blocked = new LinkedHashSet<>();

    private final MultiplexRequest.Builder request = MultiplexRequest.newBuilder();
    private int requestBytes;
    private long lastId;
    private boolean isFlushDue;

    /** Whether the server has responded, and so has shown that it serves shared streams. */
    private boolean isAccepted;

    private boolean isEnding;
    private boolean isClosed;

    private MultiplexedStream(Multiplexer multiplexer, Metadata headers) {
        this.multiplexer = multiplexer;
        this.headers = headers;
        this.call = multiplexer.newCall();
    }

    /** Opens a stream with the credential, cluster and epoch that a pipeline's headers name. */
    static MultiplexedStream open(Multiplexer multiplexer, Metadata ofPipeline) {
        var stream = new MultiplexedStream(multiplexer, shared(ofPipeline));
        stream.call.start(stream, shared(ofPipeline));
        stream.call.request(1);
        return stream;
    }

    private static Metadata shared(Metadata ofPipeline) {
        var shared = new Metadata();
        shared.merge(ofPipeline, Set.<Metadata.Key<?>>copyOf(SHARED));
        EpochHeader.addTo(shared, EpochHeader.of(ofPipeline));
        return shared;
    }

    /** Whether a new pipeline with these headers may use this stream. */
    boolean accepts(Metadata its) {
        return !isEnding
                && !isClosed
                && EpochHeader.of(its) == EpochHeader.of(headers)
                && SHARED.stream().allMatch(key -> Objects.equals(its.get(key), headers.get(key)));
    }

    /** Adds a pipeline, and returns its id. */
    long add(MultiplexedPipeline pipeline) {
        pipelines.put(++lastId, pipeline);
        blocked.add(pipeline);
        multiplexer.loop.executeLater(this::onReady);
        return lastId;
    }

    void remove(long id) {
        blocked.remove(pipelines.remove(id));
        if (!pipelines.isEmpty() || isClosed) return;
        isClosed = true;
        Link.cancel(call);
    }

    /** Whether a pipeline may send now. If not, it is told when it may. */
    boolean isReadyFor(MultiplexedPipeline pipeline) {
        if (isReady()) return true;
        blocked.add(pipeline);
        return false;
    }

    private boolean isReady() {
        return !isEnding && !isClosed && call.isReady();
    }

    void send(PipelineRequestFrame frame) {
        if (requestBytes + frame.getSerializedSize() > REQUEST_BYTES_MAX
                || request.getFramesCount() == REQUEST_FRAMES_MAX) flush();
        request.addFrames(frame);
        requestBytes += frame.getSerializedSize();
        if (isFlushDue) return;
        isFlushDue = true;
        multiplexer.loop.executeLater(() -> {
            isFlushDue = false;
            flush();
        });
    }

    private void flush() {
        if (request.getFramesCount() > 0 && !isClosed) call.sendMessage(request.build());
        request.clear();
        requestBytes = 0;
    }

    @Override
    public void onReady() {
        for (int left = blocked.size(); left > 0 && !blocked.isEmpty() && isReady(); left--) {
            MultiplexedPipeline longest = blocked.iterator().next();
            blocked.remove(longest);
            longest.ready();
        }
    }

    @Override
    public void onMessage(MultiplexResponse response) {
        if (isClosed) return;
        isAccepted = true;
        isEnding |= response.getIsEnding();
        call.request(1);
        for (PipelineResponseFrame frame : response.getFramesList()) {
            MultiplexedPipeline pipeline = pipelines.get(frame.getId());
            if (pipeline != null) pipeline.receive(frame);
        }
    }

    /** gRPC may call this from within another call of this class, or on its resolver's thread. */
    @Override
    public void onClose(Status status, Metadata trailers) {
        multiplexer.loop.executeLater(() -> closed(status, trailers));
    }

    private void closed(Status status, Metadata trailers) {
        if (isClosed) return;
        isClosed = true;
        Status.Code code = status.getCode();
        if (!isAccepted && code != Status.Code.UNAVAILABLE) multiplexer.refused();
        StatusRuntimeException why =
                !isAccepted && code == Status.Code.UNIMPLEMENTED
                        ? retryLater()
                        : status.asRuntimeException(trailers);
        for (MultiplexedPipeline each : List.copyOf(pipelines.values())) each.close(why);
    }

    /** An error that says that nothing was done, and that makes a pipeline open another stream. */
    private static StatusRuntimeException retryLater() {
        var detail =
                ErrorDetail.newBuilder()
                        .setReason(ErrorReason.OVERLOADED)
                        .setOutcome(OperationOutcome.NOT_DONE);
        return StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.newBuilder()
                        .setCode(Status.Code.UNAVAILABLE.value())
                        .setMessage("the member serves no shared streams; not done")
                        .addDetails(Any.pack(detail.build()))
                        .build());
    }
}
