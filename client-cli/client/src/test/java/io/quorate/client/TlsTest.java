package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.net.SslContexts;
import io.quorate.client.internal.net.TlsFiles;
import io.quorate.fake.FakeMember;
import io.quorate.fake.OpensslCa;
import io.quorate.wire.PemFile;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** Mutual TLS with files that {@code openssl} writes, through BoringSSL and through the JDK. */
@Timeout(120)
final class TlsTest extends ClientCases {

    private static final String LOOPBACK = "IP:127.0.0.1";
    private static final String USER = "URI:quorate://quorate/user/app";

    @TempDir private static Path shared;
    private static OpensslCa ca;
    private static OpensslCa otherCa;
    private static Path node;
    private static Path user;

    @TempDir private Path own;
    private final FakeMember member = cluster.member(1);

    @BeforeAll
    static void issue() throws IOException {
        assertTrue(OpenSsl.isAvailable(), "applications get BoringSSL");
        ca = new OpensslCa(shared.resolve("ca"));
        otherCa = new OpensslCa(shared.resolve("other"));
        node = ca.issue("node", LOOPBACK);
        user = ca.issue("user", USER);
    }

    private static Tls tls(Path directory, SslContexts.Provider provider) {
        var identity =
                new TlsFiles.Identity(directory.resolve("tls.crt"), directory.resolve("tls.key"));
        var files =
                new TlsFiles(
                        directory.resolve("ca.crt"),
                        Optional.of(identity).filter(its -> Files.exists(its.key())));
        return Tls.of(files, provider);
    }

    private KvClient open(KvClient.Builder builder) {
        var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(60));
        opened.add(builder.options(options).build());
        return opened.getLast();
    }

    private KvClient open(Tls tls) {
        return open(KvClient.builder().endpoints(List.of(member.address())).tls(tls));
    }

    /** Asks until a handshake has ended in time. No write may be left in doubt. */
    private void assertFails(String cause, KvClient client) {
        KvClient hasty = withTimeout(client, Duration.ofMillis(60));
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (true) {
            var why = assertThrows(NotDoneException.class, () -> hasty.put(KEY, VALUE));
            if (why.facts().equals(member.address() + ": " + cause)) {
                assertEquals(Reason.UNREACHABLE, why.reason());
                return;
            }
            assertTrue(System.nanoTime() - end < 0, why::toString);
        }
    }

    private void copy(Path from, String... names) throws IOException {
        for (String name : names)
            Files.copy(from.resolve(name), own.resolve(name), REPLACE_EXISTING);
    }

    @ParameterizedTest
    @EnumSource
    void aClientFollowsAHintToTheLeader(SslContexts.Provider provider) throws IOException {
        for (FakeMember each : cluster.members()) each.demandTls(node);
        cluster.elect(cluster.member(2));
        assertEquals("n2", open(tls(user, provider)).put(KEY, VALUE).header().node());
    }

    @ParameterizedTest
    @EnumSource
    void aFailedHandshakeNamesItsCause(SslContexts.Provider provider) throws IOException {
        assertFails("TLS: the port speaks plain text", open(tls(user, provider)));
        member.demandTls(ca.issueExpired("expired", LOOPBACK));
        assertFails("TLS: the server's certificate has expired", open(tls(user, provider)));
        member.demandTls(ca.issue("elsewhere", "DNS:elsewhere.test"));
        assertFails(
                "TLS: the server's certificate does not name this host", open(tls(user, provider)));
        member.demandTls(node);
        assertFails(
                "TLS: the server's certificate is not from a CA that this client trusts",
                open(tls(otherCa.directory(), provider)));
        assertFails(
                "TLS: the server demands a client certificate",
                open(tls(ca.directory(), provider)));
        copy(otherCa.issue("stranger", USER), "tls.crt", "tls.key");
        copy(user, "ca.crt");
        assertFails(
                "TLS: the server refuses the client's certificate, which may be missing, expired or"
                        + " from another CA",
                open(tls(own, provider)));
    }

    @Test
    void aClientWithoutTlsHearsThatThePortMayDemandIt() throws IOException {
        member.demandTls(node);
        assertFails(
                "closed without an answer, as by a port that demands TLS",
                open(KvClient.builder().endpoints(List.of(member.address()))));
    }

    @ParameterizedTest
    @EnumSource
    void renewedFilesNeedNoRestartAndHalfRenewedOnesDoNoHarm(SslContexts.Provider provider)
            throws IOException {
        member.demandTls(node);
        copy(user, "ca.crt", "tls.crt", "tls.key");
        Tls tls = tls(own, provider);
        KvClient client = open(tls);
        client.put(KEY, VALUE);

        Path renewed = otherCa.issue("renewed", USER);
        copy(renewed, "tls.crt");
        open(tls).put(KEY, VALUE);

        copy(renewed, "tls.key", "ca.crt");
        member.demandTls(otherCa.issue("node", LOOPBACK));
        assertTrue(client.get(KEY).kv().isPresent());
    }

    @ParameterizedTest
    @CsvSource({"rsa:2048,RSA PRIVATE KEY", "ec:curve,EC PRIVATE KEY"})
    void traditionalKeysChainsAndWindowsLineEndsWork(String kind, String label) throws IOException {
        member.demandTls(node);
        OpensslCa.run(own, "ecparam -name secp384r1 -out curve");
        Path issued = ca.issueWithKey("old", USER, kind.replace("curve", own + "/curve"));
        String key = OpensslCa.run(issued, "pkey -traditional -in tls.key");
        assertTrue(key.startsWith("-----BEGIN " + label), label);
        String trusted = Files.readString(issued.resolve("ca.crt"));
        String other = Files.readString(otherCa.directory().resolve("ca.crt"));
        writeAsWindows("tls.key", Files.readString(own.resolve("curve")) + key);
        writeAsWindows("tls.crt", OpensslCa.run(issued, "x509 -text -in tls.crt") + trusted);
        writeAsWindows("ca.crt", other + trusted);
        for (SslContexts.Provider provider : SslContexts.Provider.values())
            open(tls(own, provider)).put(KEY, VALUE);
        assertEquals(2, cluster.revision.get());
    }

    private void writeAsWindows(String name, String text) throws IOException {
        Files.writeString(own.resolve(name), "\uFEFF" + text.replace("\n", "\r\n"));
    }

    @Test
    void aWrongFileIsNamedWithTheCause() throws IOException {
        assertRefused("ca.crt", "does not exist");
        copy(user, "ca.crt", "tls.crt");
        assertRefused("tls.key", "does not exist");
        copy(node, "tls.key");
        assertRefused("tls.key", "the key does not fit the first certificate in " + own);
        for (String format : List.of("", " -traditional")) {
            OpensslCa.run(
                    user,
                    "pkey -in tls.key -aes128 -passout pass:secret -out "
                            + own
                            + "/tls.key"
                            + format);
            assertRefused("tls.key", "the key is encrypted");
        }
        Files.copy(user.resolve("tls.crt"), own.resolve("tls.key"), REPLACE_EXISTING);
        assertRefused("tls.key", "holds no private key in PEM format");
        copy(ca.issueExpired("expired-user", USER), "tls.crt", "tls.key");
        assertRefused("tls.crt", "the certificate expired at ");
        String whole = Files.readString(user.resolve("ca.crt"));
        Files.writeString(own.resolve("ca.crt"), whole.substring(0, 100));
        assertRefused("ca.crt", "is cut off");
        OpensslCa.run(user, "x509 -in ca.crt -outform der -out " + own + "/ca.crt");
        assertRefused("ca.crt", "holds no certificate in PEM format");
    }

    private void assertRefused(String file, String cause) {
        var why = assertThrows(IllegalArgumentException.class, () -> Tls.fromDirectory(own));
        assertTrue(why.getMessage().startsWith(own.resolve(file) + ": " + cause), why::toString);
    }

    @Test
    void theManagersOfAKeyStoreWorkAndHostNamesAreStillChecked()
            throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        char[] password = "secret".toCharArray();
        PemFile chain = PemFile.read(user.resolve("tls.crt"));
        var key = PemFile.read(user.resolve("tls.key")).privateKey(chain);
        store.setKeyEntry("app", key, password, chain.certificates().toArray(Certificate[]::new));
        store.setCertificateEntry(
                "ca", PemFile.read(user.resolve("ca.crt")).certificates().getFirst());
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        Tls tls = Tls.fromManagers(trust.getTrustManagers()[0], keys.getKeyManagers()[0]);

        member.demandTls(node);
        open(tls).put(KEY, VALUE);
        member.demandTls(ca.issue("elsewhere", "DNS:elsewhere.test"));
        assertFails("TLS: the server's certificate does not name this host", open(tls));
    }

    /** As behind a headless Service of Kubernetes, whose first pod is silent. */
    @Test
    void theAddressesOfANameNeedOnlyThatNameInTheirCertificates() throws IOException {
        member.demandTls(ca.issue("pod", "DNS:members.test"));
        int port = HostPort.parse(member.address()).port();
        var both = List.of(InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.1"));
        try (var _ = new ServerSocket(port, 9, both.getFirst())) {
            var builder = KvClient.builder().endpoints(List.of("members.test:" + port));
            KvClient client = open(builder.tls(Tls.fromDirectory(user)).hostNames(_ -> both));
            assertEquals("n1", client.put(KEY, VALUE).header().node());
        }
    }
}
