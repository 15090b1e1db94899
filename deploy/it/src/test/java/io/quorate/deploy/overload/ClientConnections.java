package io.quorate.deploy.overload;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** The connections of many clients, which can be made to send at the same moment. */
final class ClientConnections implements AutoCloseable {

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(NioIoHandler.newFactory());
    private final List<ManagedChannel> channels;

    /** One connection for each item. An address may come many times. */
    ClientConnections(List<String> addresses) {
        channels = addresses.stream().map(this::dial).toList();
    }

    private ManagedChannel dial(String address) {
        return NettyChannelBuilder.forTarget(address)
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .usePlaintext()
                .directExecutor()
                .build();
    }

    ManagedChannel any(RandomGenerator random) {
        return channels.get(random.nextInt(channels.size()));
    }

    /** All that lead to one member. */
    List<ManagedChannel> to(String address) {
        return channels.stream().filter(channel -> channel.authority().equals(address)).toList();
    }

    /** Sends and receives nothing until {@code calls} has made all its calls. */
    void atOnce(Runnable calls) {
        // A member closes a connection whose client is silent in the middle of the handshake.
        channels.forEach(channel -> channel.getState(true));
        for (ManagedChannel channel : channels) {
            while (channel.getState(true) == ConnectivityState.CONNECTING) {
                var changed = new CompletableFuture<Void>();
                channel.notifyWhenStateChanged(
                        ConnectivityState.CONNECTING, () -> changed.complete(null));
                changed.join();
            }
        }
        var made = new CompletableFuture<Void>();
        loops.forEach(loop -> loop.execute(made::join));
        try {
            calls.run();
        } finally {
            made.complete(null);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        var _ = loops.shutdownGracefully();
    }
}
