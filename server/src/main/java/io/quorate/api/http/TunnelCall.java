package io.quorate.api.http;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.quorate.call.GrpcErrors;
import io.quorate.v1.ErrorReason;

import java.nio.channels.ClosedChannelException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One gRPC call through a {@link GrpcTunnel}. The server may send more only while responses are
 * asked for, so a client that does not read holds the call back. On the loop.
 */
final class TunnelCall implements GrpcTunnel.Stream {

    /** A response is in memory three times while it is translated. A larger one needs parts. */
    static final int RESPONSE_BYTES_MAX = 16 << 20;

    /** The least size of a part of a response, but for the last. */
    private static final int PART_BYTES = 256 << 10;

    /** Which bytes of a response. */
    enum Extent {
        WHOLE,
        PART,
        LAST_PART
    }

    /** Bytes that the caller has to release. */
    record Response(ByteBuf bytes, Extent extent) {}

    /** Before each message stand a flag for compression, and the length. */
    private static final int PREFIX_BYTES = 5;

    private static final int NO_SIZE = -1;

    static final String STOPPING = "this member is stopping; not done";

    private final Channel client;
    private final Http2FrameStream stream;
    private final Runnable onProgress;
    private final CoalescingBufferQueue received;
    private int nextSize = NO_SIZE;
    private int unacknowledged;
    private boolean isInParts;
    private boolean isClosed;
    private Optional<Status> end = Optional.empty();

    TunnelCall(Channel client, Http2FrameStream stream, Runnable onProgress) {
        this.client = client;
        this.stream = stream;
        this.onProgress = onProgress;
        this.received = new CoalescingBufferQueue(client);
    }

    /** Messages in gRPC's framing. Any thread may call this. */
    static ByteBuf frame(List<? extends Message> requests) {
        ByteBuf all =
                Unpooled.buffer(
                        requests.stream()
                                .mapToInt(its -> PREFIX_BYTES + its.getSerializedSize())
                                .sum());
        for (Message request : requests)
            all.writeByte(0)
                    .writeInt(request.getSerializedSize())
                    .writeBytes(request.toByteArray());
        return all;
    }

    /** Sends all requests. Completes when the server has taken them, or the call has ended. */
    ChannelFuture send(ByteBuf requests) {
        return write(new DefaultHttp2DataFrame(requests, true));
    }

    ChannelFuture write(Http2StreamFrame frame) {
        return client.writeAndFlush(frame.stream(stream))
                .addListener(
                        written -> {
                            if (!written.isSuccess() && frame instanceof Http2HeadersFrame)
                                refuse();
                        });
    }

    @Override
    public void received(Http2StreamFrame frame) {
        if (end.isPresent()) return;
        switch (frame) {
            case Http2DataFrame data -> {
                received.add(data.content().retain());
                unacknowledged += data.initialFlowControlledBytes();
            }
            case Http2HeadersFrame trailers when trailers.isEndStream() ->
                    end = Optional.of(status(trailers.headers()));
            case Http2ResetFrame reset when reset.errorCode() == Http2Error.REFUSED_STREAM.code() ->
                    refuse();
            case Http2ResetFrame _ -> abort();
            default -> {}
        }
    }

    private static Status status(Http2Headers trailers) {
        try {
            ByteString details =
                    ByteString.copyFrom(
                            Base64.getDecoder()
                                    .decode(
                                            trailers.get("grpc-status-details-bin", "")
                                                    .toString()));
            String message = trailers.get("grpc-message", "").toString().replace("+", "%2B");
            return Status.parseFrom(details).toBuilder()
                    .setCode(trailers.getInt("grpc-status", Code.UNKNOWN_VALUE))
                    .setMessage(QueryStringDecoder.decodeComponent(message))
                    .build();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("gRPC has sent malformed details", impossible);
        }
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void progress() {
        onProgress.run();
    }

    /** The server takes no more calls on this connection, and has not seen this one. */
    private void refuse() {
        var notDone = Any.pack(GrpcErrors.notDone(ErrorReason.SHUTTING_DOWN).build());
        end =
                Optional.of(
                        status(Code.UNAVAILABLE, STOPPING).toBuilder().addDetails(notDone).build());
    }

    /** Ends the call, unless it has ended. It may have been done. */
    @Override
    public void abort() {
        if (end.isEmpty())
            end = Optional.of(status(Code.UNAVAILABLE, "the member has ended the call"));
    }

    private static Status status(Code code, String message) {
        return Status.newBuilder().setCode(code.getNumber()).setMessage(message).build();
    }

    /**
     * The next response. If it is not whole yet, asks for more.
     *
     * @param takesParts whether the caller can translate a large response part by part
     */
    Optional<Response> poll(BooleanSupplier takesParts) {
        if (nextSize == NO_SIZE && received.readableBytes() >= PREFIX_BYTES) {
            ByteBuf prefix = received.remove(PREFIX_BYTES, client.newPromise());
            nextSize = prefix.skipBytes(1).readInt();
            prefix.release();
            isInParts = nextSize > RESPONSE_BYTES_MAX && takesParts.getAsBoolean();
        }
        if (isInParts && received.readableBytes() >= Math.min(nextSize, PART_BYTES)) {
            ByteBuf part = received.remove(Math.min(nextSize, PART_BYTES), client.newPromise());
            nextSize -= part.readableBytes();
            isInParts = nextSize > 0;
            if (!isInParts) nextSize = NO_SIZE;
            return Optional.of(new Response(part, isInParts ? Extent.PART : Extent.LAST_PART));
        } else if (nextSize > RESPONSE_BYTES_MAX && !isInParts) {
            end =
                    Optional.of(
                            status(
                                    Code.INVALID_ARGUMENT,
                                    "the response has more than 16 MiB: set a limit, or use gRPC"));
        } else if (nextSize != NO_SIZE && received.readableBytes() >= nextSize) {
            ByteBuf response =
                    nextSize == 0
                            ? Unpooled.EMPTY_BUFFER
                            : received.remove(nextSize, client.newPromise());
            nextSize = NO_SIZE;
            return Optional.of(new Response(response, Extent.WHOLE));
        } else if (unacknowledged > 0 && end.isEmpty()) {
            var _ = write(new DefaultHttp2WindowUpdateFrame(unacknowledged));
            unacknowledged = 0;
        }
        return Optional.empty();
    }

    /** How the call has ended. Responses may still wait. */
    Optional<Status> end() {
        return end;
    }

    /** Frees what has arrived, and cancels the call if the server has not ended it. */
    void close() {
        isClosed = true;
        abort();
        received.releaseAndFailAll(new ClosedChannelException());
        if (stream.state().remoteSideOpen() || stream.state().localSideOpen()) {
            var _ = write(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
        }
    }
}
