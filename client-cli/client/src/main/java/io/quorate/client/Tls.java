package io.quorate.client;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.client.internal.net.ReloadingSslContext;
import io.quorate.client.internal.net.SslContexts;
import io.quorate.client.internal.net.TlsFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * How a client encrypts its connections: which CAs it trusts, and which certificate it presents. A
 * member's certificate must name the host by which the client reaches it. Thread-safe; several
 * clients may share one.
 *
 * <p>Files are in PEM format. A key is in PKCS#8, PKCS#1 or SEC1, without a password. A certificate
 * may be followed by its chain. Each new connection reads the files again, so renewed ones need no
 * restart. If they are invalid then, the client logs why and keeps the previous ones.
 *
 * <p>The methods that take files throw an {@link IllegalArgumentException} that names the file and
 * the cause.
 */
public final class Tls {

    private final SslContext context;

    private Tls(SslContext context) {
        this.context = context;
    }

    /**
     * Trusts the CAs in {@code ca.crt}, and presents {@code tls.crt} with {@code tls.key} if the
     * directory has them. cert-manager and {@code kvctl cert} write such directories.
     */
    public static Tls fromDirectory(Path directory) {
        Path ca = directory.resolve("ca.crt");
        Path certificate = directory.resolve("tls.crt");
        Path key = directory.resolve("tls.key");
        return isAbsent(certificate) && isAbsent(key)
                ? fromFiles(ca)
                : fromFiles(ca, certificate, key);
    }

    /**
     * Whether a file is known not to exist. A permission error does not count, or the client would
     * silently connect without its certificate.
     */
    private static boolean isAbsent(Path file) {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** Trusts the CAs in a file, and presents no client certificate. */
    public static Tls fromFiles(Path ca) {
        return of(new TlsFiles(ca, Optional.empty()), SslContexts.Provider.FASTEST);
    }

    /** Trusts the CAs in a file, and presents a client certificate. */
    public static Tls fromFiles(Path ca, Path certificate, Path key) {
        var own = new TlsFiles.Identity(certificate, key);
        return of(new TlsFiles(ca, Optional.of(own)), SslContexts.Provider.FASTEST);
    }

    /** Trusts the CAs that the JVM trusts, and presents no client certificate. */
    public static Tls fromSystem() {
        return new Tls(SslContexts.ofManagers(Optional.empty(), Optional.empty()));
    }

    /** Verifies servers with a trust manager, and presents no client certificate. */
    public static Tls fromManagers(TrustManager trust) {
        return new Tls(SslContexts.ofManagers(Optional.of(trust), Optional.empty()));
    }

    /**
     * Uses a trust manager and a key manager, such as those of a key store. They are called on the
     * client's event loop. The JDK checks the host name, unless the trust manager is an {@code
     * X509ExtendedTrustManager}, which must check it itself, as the JDK's own do.
     */
    public static Tls fromManagers(TrustManager trust, KeyManager keys) {
        return new Tls(SslContexts.ofManagers(Optional.of(trust), Optional.of(keys)));
    }

    static Tls of(TlsFiles files, SslContexts.Provider provider) {
        try {
            return new Tls(new ReloadingSslContext(files, provider));
        } catch (IOException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
    }

    /** These TLS settings for a gRPC channel of your own. Needs {@code grpc-netty-shaded}. */
    public ChannelCredentials channelCredentials() {
        return NettySslContextChannelCredentials.create(context);
    }
}
