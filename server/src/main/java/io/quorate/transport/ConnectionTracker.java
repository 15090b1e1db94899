package io.quorate.transport;

import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;

import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tracks and limits the connections of the peer port or of all client ports, so that they never use
 * up the file descriptors that the store needs. At the limit, a new connection evicts one that has
 * not finished its handshake, or else is closed at once. Owned by the event loop, but any thread
 * may read the counts.
 */
@ChannelHandler.Sharable
public final class ConnectionTracker extends ChannelInboundHandlerAdapter {

    private volatile int connectionsMax;
    private final Consumer<ChannelPipeline> prepare;
    private final BooleanSupplier evict;
    private final Set<Channel> open = new LinkedHashSet<>();
    private volatile int count;
    private volatile long refused;

    /**
     * @param prepare adds this node's own handlers to a new connection
     * @param evict closes a connection to make room for a new one, and returns whether it found one
     */
    public ConnectionTracker(
            int connectionsMax, Consumer<ChannelPipeline> prepare, BooleanSupplier evict) {
        this.evict = evict;
        this.connectionsMax = connectionsMax;
        this.prepare = prepare;
    }

    /** Changes the limit for new connections. Any thread may call this. */
    public void limit(int max) {
        connectionsMax = max;
    }

    public int count() {
        return count;
    }

    /** The number of connections that were refused at the limit. */
    public long refused() {
        return refused;
    }

    public List<Channel> open() {
        return List.copyOf(open);
    }

    /** Closes all connections, and any new one, before their handlers can send anything more. */
    public void dropAll() {
        connectionsMax = 0;
        open().forEach(ConnectionTracker::drop);
    }

    /** Closes the connections of gRPC, before their handlers can send anything more. */
    public void dropGrpc() {
        for (Channel connection : open()) {
            if (connection.pipeline().get(Http2ConnectionHandler.class) != null) drop(connection);
        }
    }

    /** Closes a connection at once, and discards what it has not sent. */
    public static void drop(Channel connection) {
        if (connection.isRegistered()) connection.unsafe().close(connection.voidPromise());
    }

    /** The connection on which a call arrived; empty if this tracker does not have it. */
    public Optional<Channel> of(ServerCall<?, ?> call) {
        SocketAddress here = call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        SocketAddress caller = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return open.stream()
                .filter(connection -> Objects.equals(connection.remoteAddress(), caller))
                .filter(connection -> Objects.equals(connection.localAddress(), here))
                .findAny();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (!(accepted instanceof Channel connection)) {
            context.fireChannelRead(accepted);
        } else if (open.size() >= connectionsMax && !evict.getAsBoolean()) {
            refused = refused + 1;
            connection.unsafe().closeForcibly();
        } else {
            open.add(connection);
            count = open.size();
            connection.closeFuture().addListener(_ -> closed(connection));
            prepare.accept(connection.pipeline());
            context.fireChannelRead(accepted);
        }
    }

    private void closed(Channel connection) {
        open.remove(connection);
        count = open.size();
    }
}
