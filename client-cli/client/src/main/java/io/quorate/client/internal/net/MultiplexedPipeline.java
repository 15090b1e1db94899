package io.quorate.client.internal.net;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineRequestFrame;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResponseFrame;
import io.quorate.wire.RedirectHeader;

/**
 * One call of {@code Kv.Pipeline} on a {@link MultiplexedStream}. Its listener must take each
 * response as it comes, because a shared stream cannot wait for one pipeline. Runs on the event
 * loop.
 */
final class MultiplexedPipeline extends ClientCall<PipelineRequest, PipelineResponse> {

    private final Multiplexer multiplexer;
    private final int group;
    private Listener<PipelineResponse> listener;
    private boolean asksForRedirect;
    private MultiplexedStream stream;
    private long id;
    private boolean hasSent;
    private boolean isEnded;

    MultiplexedPipeline(Multiplexer multiplexer, int group) {
        this.multiplexer = multiplexer;
        this.group = group;
    }

    @Override
    public void start(Listener<PipelineResponse> itsListener, Metadata headers) {
        listener = itsListener;
        asksForRedirect = RedirectHeader.isIn(headers);
        stream = multiplexer.streamFor(headers);
        id = stream.add(this);
    }

    @Override
    public void request(int messages) {}

    @Override
    public boolean isReady() {
        return !isEnded && stream.isReadyFor(this);
    }

    @Override
    public void sendMessage(PipelineRequest batch) {
        send(frame().setBatch(batch.toByteString()));
    }

    @Override
    public void halfClose() {
        send(frame().setHalfClose(true));
    }

    @Override
    public void cancel(String message, Throwable cause) {
        if (isEnded) return;
        if (hasSent) send(frame().setCancel(true));
        end();
        Status why = Status.CANCELLED.withDescription(message);
        multiplexer.loop.executeLater(() -> listener.onClose(why, new Metadata()));
    }

    private PipelineRequestFrame.Builder frame() {
        return PipelineRequestFrame.newBuilder().setId(id);
    }

    private void send(PipelineRequestFrame.Builder frame) {
        if (isEnded) return;
        if (!hasSent) {
            var open =
                    PipelineRequestFrame.Open.newBuilder()
                            .setGroup(group)
                            .setRedirect(asksForRedirect);
            stream.send(frame().setOpen(open).build());
        }
        hasSent = true;
        stream.send(frame.build());
    }

    void ready() {
        listener.onReady();
    }

    void receive(PipelineResponseFrame frame) {
        if (frame.hasResults()) listener.onMessage(frame.getResults());
        else if (frame.hasStatus()) close(decode(frame.getStatus()));
    }

    private static StatusRuntimeException decode(ByteString status) {
        try {
            return StatusProto.toStatusRuntimeException(com.google.rpc.Status.parseFrom(status));
        } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
            return Status.INTERNAL
                    .withDescription("an unreadable status")
                    .asRuntimeException(new Metadata());
        }
    }

    void close(StatusRuntimeException why) {
        if (isEnded) return;
        end();
        listener.onClose(why.getStatus(), why.getTrailers());
    }

    private void end() {
        isEnded = true;
        stream.remove(id);
    }
}
