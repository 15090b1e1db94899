package io.quorate.adapter.grpc.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

final class ReadsAheadTest {

    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final int NETTYS_BUFFERS = 16;

    @Test
    void onlyTheConnectionOfTheCallIsReadFurther() throws IOException {
        var connections = new Connections(2, _ -> {});
        var service = new HealthStatusManager().getHealthService();
        try (var loop = new OneLoop()) {
            Server server =
                    NettyServerBuilder.forAddress(new InetSocketAddress(HERE, 0))
                            .bossEventLoopGroup(loop.loop)
                            .workerEventLoopGroup(loop.loop)
                            .channelFactory(() -> Sockets.server(connections))
                            .directExecutor()
                            .addService(
                                    ServerInterceptors.intercept(
                                            service, new ReadsAhead(connections)))
                            .build()
                            .start();
            ManagedChannel link =
                    NettyChannelBuilder.forAddress(new InetSocketAddress(HERE, server.getPort()))
                            .usePlaintext()
                            .build();
            try (var _ = new Socket(HERE, server.getPort())) {
                var _ =
                        HealthGrpc.newBlockingStub(link)
                                .check(HealthCheckRequest.getDefaultInstance());
                loop.run(
                        () ->
                                assertEquals(
                                        List.of(NETTYS_BUFFERS, ReadsAhead.BUFFERS_MAX),
                                        buffersAPass(connections.open())));
            } finally {
                link.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    private static List<Integer> buffersAPass(List<Channel> connections) {
        return connections.stream()
                .<MaxMessagesRecvByteBufAllocator>map(it -> it.config().getRecvByteBufAllocator())
                .map(MaxMessagesRecvByteBufAllocator::maxMessagesPerRead)
                .toList();
    }
}
