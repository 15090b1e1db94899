package io.quorate.adapter.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.quorate.adapter.tls.TrustedCas.Usage;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;

/**
 * Decides which connections a port accepts, and adds TLS to those that start a handshake. Later
 * handlers get {@link Negotiated}. Owned by the port's event loop.
 */
public final class TlsPort {

    private static final String BAD_REQUEST =
            """
            HTTP/1.1 400 Bad Request\r
            content-type: text/plain\r
            connection: close\r
            \r
            this port takes %s TLS
            """;

    /** The content type of a record that begins a handshake (RFC 8446, section 5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    /**
     * The bytes "PR", which begin HTTP/2's preface (RFC 9113, section 3.4). The only HTTP/1.1
     * requests that begin with "PR" are those of WebDAV, such as PROPFIND.
     */
    private static final short HTTP_2_PREFACE = ('P' << 8) | 'R';

    private final Port port;
    private final TlsMode mode;
    private final TlsSettings.ClientCerts clientCerts;
    private final Optional<Handshaker> handshaker;
    private final TlsFailures failures;
    private final PendingHandshakes pending;

    /** The handshaker is present unless the mode is {@code OFF}. The timeout is per handshake. */
    TlsPort(
            Port port,
            TlsMode mode,
            TlsSettings.ClientCerts clientCerts,
            Optional<Handshaker> handshaker,
            Duration timeout) {
        this.port = port;
        this.mode = mode;
        this.clientCerts = clientCerts;
        this.handshaker = handshaker;
        this.failures = new TlsFailures(port);
        this.pending = new PendingHandshakes(failures, timeout);
    }

    public TlsMode mode() {
        return mode;
    }

    public TlsFailures failures() {
        return failures;
    }

    /** The first handlers of a new connection. Add them before any that read or write data. */
    public ChannelHandler[] newHandlers() {
        var admission = new Admission();
        return mode == TlsMode.OFF
                ? new ChannelHandler[] {admission}
                : new ChannelHandler[] {admission.entry, admission};
    }

    /** Makes room at a full port: closes the oldest connection still in its handshake, if any. */
    public boolean evictOldest() {
        return pending.evictOldest();
    }

    /**
     * Admits or refuses one incoming connection. Tells TLS, HTTP/2 and HTTP/1.1 apart by the first
     * two bytes, and then removes itself from the pipeline.
     */
    private final class Admission extends ByteToMessageDecoder {

        private final PendingHandshakes.Entry entry = pending.new Entry();
        private boolean isRefused;

        /** Whether the client offered both HTTP/1.1 and HTTP/2. Set by the handshake thread. */
        private volatile boolean offersBoth;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (!isRefused) {
                if (in.readableBytes() < Short.BYTES) return;
                isRefused = !route(context, in);
            }
            if (isRefused) in.skipBytes(in.readableBytes());
            else context.pipeline().remove(this);
        }

        /** Returns false if the connection is refused. */
        private boolean route(ChannelHandlerContext context, ByteBuf in) {
            if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) return tls(context);
            boolean isHttp2 = in.getShort(in.readerIndex()) == HTTP_2_PREFACE;
            return plain(context, isHttp2 ? Protocol.HTTP_2 : Protocol.HTTP_1);
        }

        /**
         * Refuses plain text if the port is set to TLS only. The HTTP port still accepts it,
         * because health probes use it.
         */
        private boolean plain(ChannelHandlerContext context, Protocol protocol) {
            if (mode != TlsMode.ONLY || port == Port.HTTP) {
                entry.finish();
                context.fireUserEventTriggered(Negotiated.plain(protocol));
                return true;
            }
            String why = "it speaks plain text, and " + port.flag() + " is only";
            failures.add(HandshakeFailure.PLAIN_TEXT, context.channel(), why);
            close(context, protocol == Protocol.HTTP_1 ? BAD_REQUEST.formatted("only") : "");
            return false;
        }

        private static void close(ChannelHandlerContext context, String answer) {
            context.writeAndFlush(Unpooled.copiedBuffer(answer, US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }

        private boolean tls(ChannelHandlerContext context) {
            if (handshaker.isEmpty()) {
                String why = "it speaks TLS, and " + port.flag() + " is off";
                failures.add(HandshakeFailure.TLS_OFF, context.channel(), why);
                // Respond in plain text, so that the peer can tell that TLS is off.
                close(context, BAD_REQUEST.formatted("no"));
                return false;
            }

            Handshaker tls = handshaker.get();
            Future<Optional<Identity>> result =
                    tls.begin(context, Usage.SERVER, port.protocols(), this::configure);
            result.addListener(done -> {
                if (done.isSuccess()) admit(context, result.getNow());
                else refuse(context, done.cause());
            });
            return true;
        }

        private void configure(SSLEngine engine) {
            switch (port) {
                case CLIENT -> {
                    if (clientCerts == TlsSettings.ClientCerts.DEMAND)
                        engine.setNeedClientAuth(true);
                    else engine.setWantClientAuth(true);
                    engine.setHandshakeApplicationProtocolSelector((_, offered) -> choose(offered));
                }
                case PEER -> engine.setNeedClientAuth(true);
                case HTTP -> {} // If asked for a certificate, a browser makes its user choose one.
            }
        }

        /**
         * Picks the ALPN protocol, or returns null to refuse all offered ones. Prefers HTTP/2,
         * because proxies need it for gRPC.
         */
        private String choose(List<String> offered) {
            boolean hasHttp1 = offered.contains(Protocol.HTTP_1.alpn());
            boolean hasHttp2 = offered.contains(Protocol.HTTP_2.alpn());
            offersBoth = hasHttp1 && hasHttp2;
            return hasHttp2 ? Protocol.HTTP_2.alpn() : hasHttp1 ? Protocol.HTTP_1.alpn() : null;
        }

        /**
         * Passes a connection to the later handlers after its TLS handshake, and lifts the
         * handshake's time and byte limits. The limits stay for a caller at the peer port that has
         * no node certificate, because that caller stays connected only to receive an error.
         */
        private void admit(ChannelHandlerContext context, Optional<Identity> identity) {
            String chosen =
                    context.pipeline().get(SslHandler.class).engine().getApplicationProtocol();
            Protocol protocol =
                    port.protocols().stream()
                            .filter(eachProtocol -> eachProtocol.alpn().equals(chosen))
                            .findAny()
                            .orElse(port.protocols().getFirst());
            if (port != Port.PEER || identity.flatMap(Identity::node).isPresent()) entry.finish();
            if (offersBoth) protocol = Protocol.MIXED_HTTP_2;
            context.pipeline().fireUserEventTriggered(new Negotiated(protocol, true, identity));
        }

        private void refuse(ChannelHandlerContext context, Throwable cause) {
            if (entry.hasFailed()) return;
            String why = TlsFailures.explain(cause).orElse("the other end has hung up");
            failures.add(HandshakeFailure.REFUSED, context.channel(), "no TLS handshake: " + why);
        }
    }
}
