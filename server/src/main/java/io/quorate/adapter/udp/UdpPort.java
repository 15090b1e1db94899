package io.quorate.adapter.udp;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** A UDP socket that closes with its event loop. Any error is treated as a lost datagram. */
final class UdpPort extends SimpleChannelInboundHandler<DatagramPacket> {

    private static final Logger LOG = LoggerFactory.getLogger(UdpPort.class);

    private final Consumer<ByteBuffer> receiver;
    private Optional<Channel> channel = Optional.empty();

    /** {@code receiver} gets each incoming datagram, and must not keep the buffer. */
    UdpPort(Consumer<ByteBuffer> receiver) {
        super(DatagramPacket.class);
        this.receiver = receiver;
    }

    /** Binds the port, and only logs a failure. Blocks, so do not call it on the loop. */
    void bind(EventLoop loop, InetSocketAddress address) {
        var type = Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class;
        var bootstrap = new Bootstrap().group(loop).channel(type).handler(this);
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (bound.isSuccess()) return;
        LOG.warn(
                "cannot use UDP port {}, and probes the members over TCP: {}",
                address.getPort(),
                bound.cause().getMessage());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = Optional.of(context.channel());
    }

    void send(InetSocketAddress to, ByteBuffer bytes) {
        if (channel.isEmpty() || !channel.get().isWritable()) return;
        var _ = channel.get().writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(bytes), to));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
        receiver.accept(packet.content().nioBuffer());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("lost a datagram: {}", cause.toString());
    }
}
