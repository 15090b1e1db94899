package io.quorate.transport;

import io.grpc.Attributes;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.adapter.tls.Negotiated;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Keeps gRPC from starting HTTP/2 until the connection's TLS and protocol are {@link Negotiated},
 * and attaches the {@link RemoteEnd} to its calls. TLS is handled before gRPC, which sees plain
 * text. gRPC's own TLS would run handshakes on the event loop, and could not share a port with
 * plain text. Each connection has its own instance.
 */
public final class GreetingGate extends ChannelInboundHandlerAdapter {

    private Optional<ProtocolNegotiationEvent> start = Optional.empty();
    private Optional<Negotiated> negotiated = Optional.empty();

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case ProtocolNegotiationEvent ofGrpc -> start = Optional.of(ofGrpc);
            case Negotiated connection -> negotiated = Optional.of(connection);
            default -> context.fireUserEventTriggered(event);
        }
        if (start.isEmpty() || negotiated.isEmpty()) return;
        var address = (InetSocketAddress) context.channel().remoteAddress();
        Attributes attributes =
                InternalProtocolNegotiationEvent.getAttributes(start.get()).toBuilder()
                        .set(RemoteEnd.KEY, RemoteEnd.of(address, negotiated.get()))
                        .build();
        context.pipeline().remove(this);
        context.fireUserEventTriggered(
                InternalProtocolNegotiationEvent.withAttributes(start.get(), attributes));
    }
}
