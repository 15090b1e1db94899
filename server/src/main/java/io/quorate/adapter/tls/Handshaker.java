package io.quorate.adapter.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;

/**
 * Runs the handshakes of one port, or those that this node begins. Their signatures take
 * milliseconds, so they have a thread of their own, and a flood at one port delays no other.
 */
final class Handshaker implements AutoCloseable {

    private final CertificateStore store;
    private final VerifiedConnections verified;
    private final ExecutorService thread;

    Handshaker(String name, CertificateStore store, VerifiedConnections verified) {
        this.store = store;
        this.verified = verified;
        this.thread = Executors.newSingleThreadExecutor(new DefaultThreadFactory(name, true));
    }

    /**
     * Adds TLS after a handler. On the connection's loop.
     *
     * @param prepare sets the engine up
     * @return who is at the other end, before the first byte from there is passed on. If it fails,
     *     the connection is closed
     */
    Future<Optional<Identity>> begin(
            ChannelHandlerContext after,
            TrustedCas.Usage side,
            List<Protocol> protocols,
            Consumer<SSLEngine> prepare) {
        Channel connection = after.channel();
        TlsContext context = store.current();
        SSLEngine engine = context.newEngine(side, protocols);
        prepare.accept(engine);
        Promise<Optional<Identity>> result = after.executor().newPromise();
        var tls =
                new SslHandler(
                        engine,
                        task -> {
                            // A client of TLS 1.2 could demand one handshake after the other.
                            if (result.isDone() && !engine.getUseClientMode()) close(connection);
                            else execute(connection, task);
                        });
        tls.handshakeFuture()
                .addListener(
                        done -> {
                            if (done.isSuccess()) identify(connection, engine, context, result);
                            else result.setFailure(done.cause());
                        });
        after.pipeline().addAfter(after.name(), null, tls);
        after.pipeline().addAfter(after.name(), null, new UnreadRecordLimit());
        return result;
    }

    private void identify(
            Channel connection,
            SSLEngine engine,
            TlsContext context,
            Promise<Optional<Identity>> result) {
        try {
            result.setSuccess(verified.add(connection, engine, context));
        } catch (CertificateException expired) {
            result.setFailure(new SSLHandshakeException(expired.getMessage()));
            close(connection);
        }
    }

    /** A connection has one task at a time. Those of closed connections cost nothing. */
    private void execute(Channel connection, Runnable task) {
        try {
            thread.execute(
                    () -> {
                        if (connection.isOpen()) task.run();
                    });
        } catch (RejectedExecutionException _) {
            close(connection); // The node is stopping.
        }
    }

    private static void close(Channel connection) {
        var _ = connection.close();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
