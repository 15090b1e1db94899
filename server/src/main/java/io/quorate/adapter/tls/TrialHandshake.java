package io.quorate.adapter.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.quorate.wire.CertificateFileException;

import java.util.List;

import javax.net.ssl.SSLEngine;

/**
 * An in-memory handshake of this node with itself. It finds problems that only a real handshake
 * shows, such as a chain that is too long. The first one also loads the TLS classes, which would
 * otherwise stall an event loop.
 */
final class TrialHandshake {

    private TrialHandshake() {}

    /** Runs the handshake. The context must trust the CA of its own certificate. */
    static void run(TlsContext context) throws CertificateFileException {
        SSLEngine accepting = context.newEngine(TrustedCas.Usage.SERVER, List.of(Protocol.HTTP_2));
        accepting.setNeedClientAuth(true);
        SSLEngine dialling = context.newEngine(TrustedCas.Usage.CLIENT, List.of(Protocol.HTTP_2));
        var server = new EmbeddedChannel(new SslHandler(accepting));
        var client = new EmbeddedChannel(new SslHandler(dialling));
        try {
            var _ = client.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
            while (pass(client, server)) pass(server, client);
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        } catch (DecoderException failed) {
            String why = TlsFailures.explain(failed).orElseGet(failed::getMessage);
            throw context.files().certificate().problem("a handshake with it fails: " + why);
        }
    }

    /** Moves the pending TLS records to the other channel. Returns false if there were none. */
    private static boolean pass(EmbeddedChannel from, EmbeddedChannel to) {
        boolean hasPassed = false;
        while (from.readOutbound() instanceof ByteBuf record) {
            to.writeInbound(record);
            hasPassed = true;
        }
        return hasPassed;
    }
}
