package io.quorate.client.internal.net;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.client.internal.Log;

import java.io.IOException;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A TLS context that rereads its files for each new connection. Changed files get a whole new
 * context, so no session of the old certificate is resumed. Thread-safe.
 */
public final class ReloadingSslContext extends SslContext {

    private final TlsFiles files;
    private final SslContexts.Provider provider;
    private TlsFiles.Content loaded;
    private volatile SslContext current;
    private String lastProblem = "";

    public ReloadingSslContext(TlsFiles files, SslContexts.Provider provider) throws IOException {
        this.files = files;
        this.provider = provider;
        loaded = files.read();
        current = SslContexts.ofFiles(loaded, provider);
    }

    private synchronized SslContext reloaded() {
        try {
            TlsFiles.Content now = files.read();
            if (!now.equals(loaded)) {
                current = SslContexts.ofFiles(now, provider);
                loaded = now;
                Log.info("The files of TLS have changed, and new connections use them");
            }
            lastProblem = "";
        } catch (IOException wrong) {
            String problem = "The client keeps its old certificates: " + wrong.getMessage();
            if (!problem.equals(lastProblem)) Log.warn(problem);
            lastProblem = problem;
        }
        return current;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers) {
        return reloaded().newEngine(buffers);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
        return reloaded().newEngine(buffers, host, port);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return current.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // gRPC asks it whether HTTP/2 is offered.
    public io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator
            applicationProtocolNegotiator() {
        return current.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current.sessionContext();
    }
}
