package io.quorate.adapter.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.quorate.core.NodeId;
import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;

/**
 * Checks that a node's own certificate works, and has the names that peers and clients expect.
 * {@code clientHost} is the host that clients are told to dial; empty if clients cannot use TLS.
 */
record OwnCertificateCheck(CertificateNames names, NodeId node, Optional<String> clientHost)
        implements CertificateStore.Check {

    private static final Logger LOG = LoggerFactory.getLogger(OwnCertificateCheck.class);

    @Override
    public void require(TlsContext next, Optional<TlsContext> before)
            throws CertificateFileException {
        PemFile file = next.files().certificate();
        if (!names.node(next.certificate()).equals(Optional.of(node.name()))) {
            List<String> uris = CertificateNames.uris(next.certificate());
            String found = uris.isEmpty() ? "no URI" : String.join(", ", uris);
            String why =
                    "the certificate must name the URI %s and no other node, but names %s"
                            .formatted(names.uriOf(node), found);
            throw file.problem(why);
        }
        tryHandshake(next);
        if (clientHost.isEmpty() || hasHost(next)) return;
        CertificateFileException missing =
                file.problem(
                        "the certificate does not name the host "
                                + clientHost.get()
                                + " of --advertise-client, so clients that dial it will refuse"
                                + " this node");
        // A missing host name is only a warning, as clients may all use a load balancer. But refuse
        // a reload that drops a name which the old certificate had.
        if (before.filter(this::hasHost).isPresent()) throw missing;
        LOG.warn("{}", missing.getMessage());
    }

    private boolean hasHost(TlsContext context) {
        return CertificateNames.hasHost(context.certificate(), clientHost.orElseThrow());
    }

    /**
     * Runs an in-memory handshake of this node with itself. That finds problems which only a real
     * handshake shows, such as a chain that is too long. The first run also loads the TLS classes,
     * which would otherwise stall an event loop.
     */
    private static void tryHandshake(TlsContext context) throws CertificateFileException {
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
