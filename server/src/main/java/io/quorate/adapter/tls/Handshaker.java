package io.quorate.adapter.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.FutureListener;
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
 * Runs the TLS handshakes of one port, or of outgoing connections. Signing takes milliseconds, so
 * each instance has its own thread, and a flood at one port delays no other.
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
     * Adds TLS to the pipeline after a handler. Call on the connection's event loop.
     *
     * @param prepare configures the SSL engine
     * @return a future of the peer's identity. It completes before any data from the peer is passed
     *     on. If the future fails, the connection is closed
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
                            // Refuse renegotiation: a TLS 1.2 client could repeat it endlessly.
                            if (result.isDone() && !engine.getUseClientMode()) close(connection);
                            else execute(connection, task);
                        });
        FutureListener<Channel> identify =
                done -> {
                    try {
                        if (!done.isSuccess()) result.setFailure(done.cause());
                        else result.setSuccess(verified.add(connection, engine, context));
                    } catch (CertificateException expired) {
                        result.setFailure(new SSLHandshakeException(expired.getMessage()));
                        close(connection);
                    }
                };
        tls.handshakeFuture().addListener(identify);
        after.pipeline().addAfter(after.name(), null, tls);
        after.pipeline().addAfter(after.name(), null, new UnreadRecordLimit());
        return result;
    }

    /**
     * Runs a handshake task, unless its connection has closed. The queue is bounded, because a
     * connection has one task at a time.
     */
    private void execute(Channel connection, Runnable task) {
        try {
            thread.execute(() -> {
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
