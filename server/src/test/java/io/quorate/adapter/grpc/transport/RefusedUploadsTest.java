package io.quorate.adapter.grpc.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RefusedUploadsTest {

    private static final int WINDOW_BYTES = 64 << 10;
    private static final int VALUE_BYTES = 8 << 20;

    private final AtomicLong received = new AtomicLong();
    private final Connections connections =
            new Connections(1, pipeline -> pipeline.addFirst(new Counting(), new RefusedUploads()));

    private final class Counting extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            received.addAndGet(((ByteBuf) bytes).readableBytes());
            context.fireChannelRead(bytes);
        }
    }

    /** A server without services refuses every call when it has read its headers. */
    @Test
    void aClientGetsItsRefusalAndSendsLittleMore() throws IOException {
        try (var loop = new OneLoop()) {
            var here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            Server server =
                    NettyServerBuilder.forAddress(here)
                            .bossEventLoopGroup(loop.loop)
                            .workerEventLoopGroup(loop.loop)
                            .channelFactory(() -> Sockets.server(connections))
                            .directExecutor()
                            .flowControlWindow(WINDOW_BYTES)
                            .build()
                            .start();
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                            .usePlaintext()
                            .build();
            try {
                assertRefused(channel);
                while (openStreams(loop) > 0) Thread.onSpinWait();
                assertTrue(received.get() < VALUE_BYTES / 4, received::toString);
                assertRefused(channel);
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    private static void assertRefused(ManagedChannel channel) {
        var value = ByteString.copyFrom(new byte[VALUE_BYTES]);
        var put = PutRequest.newBuilder().setValue(value).build();
        var kv = KvGrpc.newBlockingStub(channel);
        var why = assertThrows(StatusRuntimeException.class, () -> kv.put(put));
        assertEquals(Status.Code.UNIMPLEMENTED, why.getStatus().getCode());
    }

    private int openStreams(OneLoop loop) {
        var count = new AtomicInteger();
        loop.run(
                () -> {
                    var pipeline = connections.open().getFirst().pipeline();
                    var http = pipeline.get(Http2ConnectionHandler.class);
                    count.set(http.connection().numActiveStreams());
                });
        return count.get();
    }
}
