package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

final class PeerReadAheadTest {

    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final int NETTYS_BUFFERS = 16;

    @Test
    void onlyTheConnectionOfTheCallIsReadFurther() throws IOException {
        var connections = new ConnectionTracker(2, _ -> {}, () -> false);
        var service = new HealthStatusManager().getHealthService();
        var reading = ServerInterceptors.intercept(service, new PeerReadAhead(connections));
        try (var loop = new TestEventLoop();
                var server =
                        new LoopbackGrpcServer(loop, connections, its -> its.addService(reading));
                var _ = new Socket(HERE, server.port())) {
            var _ =
                    HealthGrpc.newBlockingStub(server.dial())
                            .check(HealthCheckRequest.getDefaultInstance());
            loop.run(() ->
                    assertEquals(
                            List.of(NETTYS_BUFFERS, PeerReadAhead.BUFFERS_MAX),
                            buffersAPass(connections.open())));
        }
    }

    private static List<Integer> buffersAPass(List<Channel> connections) {
        return connections.stream()
                .<MaxMessagesRecvByteBufAllocator>map(it -> it.config().getRecvByteBufAllocator())
                .map(MaxMessagesRecvByteBufAllocator::maxMessagesPerRead)
                .toList();
    }
}
