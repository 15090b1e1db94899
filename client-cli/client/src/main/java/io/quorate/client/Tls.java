package io.quorate.client;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * How a client encrypts its connections: whom it trusts, and which certificate it shows. A member's
 * certificate must name the host by which the client reaches it. Thread-safe; several clients may
 * share one.
 *
 * <p>Files are in PEM format. A key is in PKCS#8, PKCS#1 or SEC1, without a password. A certificate
 * may be followed by its chain. Each new connection reads the files again, so renewed ones need no
 * restart. If they are wrong then, the client logs why and goes on with what it has.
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
     * Trusts the CAs in {@code ca.crt}, and shows {@code tls.crt} with {@code tls.key} if the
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

    /** Not if that is unknown: a client must not lose its name because it may not look. */
    private static boolean isAbsent(Path file) {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** Trusts the CAs in a file, and shows no certificate. */
    public static Tls fromFiles(Path ca) {
        return of(new TlsFiles(ca, Optional.empty()), SslContexts.Provider.FASTEST);
    }

    /** Trusts the CAs in a file, and shows a certificate. */
    public static Tls fromFiles(Path ca, Path certificate, Path key) {
        var own = new TlsFiles.Identity(certificate, key);
        return of(new TlsFiles(ca, Optional.of(own)), SslContexts.Provider.FASTEST);
    }

    /** Trusts the CAs that the JVM trusts, and shows no certificate. */
    public static Tls fromSystem() {
        return new Tls(SslContexts.ofManagers(Optional.empty(), Optional.empty()));
    }

    /** Leaves it to a trust manager whom to trust, and shows no certificate. */
    public static Tls fromManagers(TrustManager trust) {
        return new Tls(SslContexts.ofManagers(Optional.of(trust), Optional.empty()));
    }

    /**
     * Leaves both to managers, such as those of a key store. They are called on the client's event
     * loop. The JDK checks the host name, unless the trust manager is an {@code
     * X509ExtendedTrustManager}: that must do so itself, as those of the JDK do.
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

    /** The same TLS for a gRPC channel of your own. It fits only {@code grpc-netty-shaded}. */
    public ChannelCredentials channelCredentials() {
        return NettySslContextChannelCredentials.create(context);
    }
}
