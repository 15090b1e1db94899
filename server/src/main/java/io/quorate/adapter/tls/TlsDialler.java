package io.quorate.adapter.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.util.concurrent.Future;
import io.quorate.core.NodeId;

import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Adds TLS to the connections that this node opens to one kind of port. It verifies the node id in
 * the certificate, not the host name, so members may move. Later handlers get {@link Negotiated} or
 * an exception. Safe to share between threads.
 */
public final class TlsDialler {

    private final TlsMode mode;
    private final Optional<Handshaker> handshaker;
    private final PlainAddresses plain = new PlainAddresses();

    /** The handshaker is present unless the mode is {@code OFF}. */
    TlsDialler(TlsMode mode, Optional<Handshaker> handshaker) {
        this.mode = mode;
        this.handshaker = handshaker;
    }

    public TlsMode mode() {
        return mode;
    }

    /**
     * The first handler of a new connection. In mode {@code BOTH} (TLS optional), a connection to a
     * port without TLS fails, and the next one to that port uses plain text.
     *
     * @param node the node whose certificate is expected; if empty, any node of this cluster
     */
    public ChannelHandler newHandler(Optional<NodeId> node) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                context.fireChannelActive();
                if (handshaker.isEmpty() || plain.join(context.channel())) {
                    context.fireUserEventTriggered(Negotiated.plain(Protocol.HTTP_2));
                } else {
                    begin(context, handshaker.get(), node);
                }
            }
        };
    }

    private void begin(ChannelHandlerContext context, Handshaker tls, Optional<NodeId> node) {
        Channel connection = context.channel();
        Future<Optional<Identity>> result =
                tls.begin(context, TrustedCas.Usage.CLIENT, List.of(Protocol.HTTP_2), _ -> {});
        result.addListener(done -> {
            if (done.isSuccess()) requireNode(connection, result.getNow(), node);
            else fail(connection, done.cause());
        });
    }

    private void requireNode(
            Channel connection, Optional<Identity> found, Optional<NodeId> wanted) {
        Optional<String> name = found.flatMap(Identity::node);
        if (name.isPresent() && wanted.map(NodeId::name).orElse(name.get()).equals(name.get())) {
            var negotiated = new Negotiated(Protocol.HTTP_2, true, found);
            connection.pipeline().fireUserEventTriggered(negotiated);
            return;
        }
        String why =
                name.map(other -> other + ", not " + wanted.orElseThrow())
                        .orElse("no node of this cluster");
        fail(connection, new SSLPeerUnverifiedException("the certificate there names " + why));
    }

    /**
     * Fails the connection. Later connections fall back to plain text only if the peer does not
     * speak TLS, never because of a bad certificate.
     */
    private void fail(Channel connection, Throwable cause) {
        if (mode == TlsMode.BOTH && cause instanceof NotSslRecordException) {
            plain.add(connection.remoteAddress());
        }
        connection.pipeline().fireExceptionCaught(cause);
        var _ = connection.close();
    }
}
