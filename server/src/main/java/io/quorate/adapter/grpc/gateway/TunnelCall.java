package io.quorate.adapter.grpc.gateway;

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
import io.quorate.adapter.grpc.call.GrpcErrors;
import io.quorate.v1.ErrorReason;

import java.nio.channels.ClosedChannelException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * One gRPC call through a {@link GrpcTunnel}. The server may send more only while responses are
 * asked for, so a client that does not read holds the call back. On the loop.
 */
final class TunnelCall {

    /** A response is in memory three times while it is translated. */
    static final int RESPONSE_BYTES_MAX = 16 << 20;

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

    void received(Http2StreamFrame frame) {
        if (!stream.equals(frame.stream()) || end.isPresent()) return;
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

    void progress() {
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
    void abort() {
        if (end.isEmpty())
            end = Optional.of(status(Code.UNAVAILABLE, "the member has ended the call"));
    }

    private static Status status(Code code, String message) {
        return Status.newBuilder().setCode(code.getNumber()).setMessage(message).build();
    }

    /**
     * The next response, which the caller has to release. If it is not whole yet, asks for more.
     */
    Optional<ByteBuf> poll() {
        if (nextSize == NO_SIZE && received.readableBytes() >= PREFIX_BYTES) {
            ByteBuf prefix = received.remove(PREFIX_BYTES, client.newPromise());
            nextSize = prefix.skipBytes(1).readInt();
            prefix.release();
        }
        if (nextSize > RESPONSE_BYTES_MAX) {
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
            return Optional.of(response);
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
        abort();
        received.releaseAndFailAll(new ClosedChannelException());
        if (stream.state().remoteSideOpen() || stream.state().localSideOpen()) {
            var _ = write(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
        }
    }
}
