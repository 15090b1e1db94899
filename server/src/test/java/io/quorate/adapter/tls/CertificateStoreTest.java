package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.TestCertificate.Request;
import io.quorate.core.NodeId;
import io.quorate.wire.CertificateFileException;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;

/** What the files of a node may hold, and what it says about the rest. */
final class CertificateStoreTest {

    private static final TestCertificate CA = TestCertificate.ca("ca");
    private static final TestCertificate N1 = CA.node("n1");
    private static final List<String> FILES = List.of("tls.crt", "tls.key", "ca.crt");

    @TempDir Path directory;

    private CertificateStore open() throws CertificateFileException {
        var names = new CertificateNames("quorate", TlsSettings.CertNames.URI);
        return new CertificateStore(
                CertificateFiles.ofNode(directory, Optional.empty()),
                new OwnCertificateCheck(names, new NodeId("n1"), Optional.of("127.0.0.1")));
    }

    private void assertRefused(String message) {
        String said = assertThrows(CertificateFileException.class, this::open).getMessage();
        assertEquals("DIR/" + message, said.replace(directory.toString(), "DIR"));
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text);
    }

    private static PrivateKeyInfo keyOf(TestCertificate certificate) {
        return PrivateKeyInfo.getInstance(certificate.keys().getPrivate().getEncoded());
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519"})
    void aKeyInPkcs8IsRead(String kind) throws IOException {
        TestCertificate own = CA.issue(Request.ofNode("n1").key(kind));
        own.writeTo(directory, CA);
        assertEquals(own.certificate(), open().current().certificate());
    }

    @Test
    void aKeyInPkcs1IsRead() throws IOException {
        TestCertificate own = CA.issue(Request.ofNode("n1").key("RSA"));
        own.writeTo(directory, CA);
        write(
                "tls.key",
                TestCertificate.pem("RSA PRIVATE KEY", keyOf(own).getPrivateKey().getOctets()));
        assertEquals(own.certificate(), open().current().certificate());
    }

    /** As {@code openssl ecparam -genkey} writes it: after its curve, and with its public key. */
    @Test
    void aKeyInSec1IsRead() throws IOException {
        N1.writeTo(directory, CA);
        var curve = keyOf(N1).getPrivateKeyAlgorithm().getParameters().toASN1Primitive();
        var point = SubjectPublicKeyInfo.getInstance(N1.keys().getPublic().getEncoded());
        var secret = ECPrivateKey.getInstance(keyOf(N1).parsePrivateKey()).getKey();
        byte[] sec1 = new ECPrivateKey(256, secret, point.getPublicKeyData(), curve).getEncoded();
        write(
                "tls.key",
                TestCertificate.pem("EC PARAMETERS", curve.getEncoded())
                        + TestCertificate.pem("EC PRIVATE KEY", sec1));
        assertEquals(N1.certificate(), open().current().certificate());
    }

    @Test
    void aChainABundleCommentsAndWindowsLineEndsAreRead() throws IOException {
        TestCertificate own = CA.issue(new Request("CN=intermediate").asCa()).node("n1");
        own.writeTo(directory, TestCertificate.ca("another"), CA);
        for (String file : FILES) {
            String text = "\uFEFFBag Attributes\n" + Files.readString(directory.resolve(file));
            write(file, text.replace("\n", "\r\n"));
        }
        assertEquals(own.certificate(), open().current().certificate());
    }

    @Test
    void aFileThatIsMissingEmptyCutOffOrMalformedIsNamed() throws IOException {
        assertRefused("tls.crt: does not exist");
        N1.writeTo(directory, CA);
        write("ca.crt", "");
        assertRefused("ca.crt: holds no certificate in PEM format");
        write("ca.crt", CA.pem() + CA.pem().substring(0, 100));
        assertRefused("ca.crt: is cut off: a BEGIN line has no END line");
        write("ca.crt", CA.pem().replaceFirst("\nM", "\n?"));
        assertRefused("ca.crt: certificate 1 is malformed: Illegal base64 character 3f");
        write("ca.crt", "x".repeat((1 << 20) + 1));
        assertRefused("ca.crt: is larger than 1 MiB");
        Files.delete(directory.resolve("ca.crt"));
        Files.createDirectory(directory.resolve("ca.crt"));
        assertRefused("ca.crt: is not a regular file");
    }

    @Test
    void aKeyThatIsEncryptedOrDoesNotFitIsNamed() throws IOException {
        String encrypted = "tls.key: the key is encrypted; decrypt it with 'openssl pkey'";
        String misfit = "tls.key: the key does not fit the first certificate in DIR/tls.crt";
        N1.writeTo(directory, CA);
        write("tls.key", TestCertificate.pem("ENCRYPTED PRIVATE KEY", new byte[99]));
        assertRefused(encrypted);
        write(
                "tls.key",
                TestCertificate.pem("EC PRIVATE KEY", new byte[99])
                        .replaceFirst(
                                "\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n"));
        assertRefused(encrypted);
        write("tls.key", N1.pem());
        assertRefused("tls.key: holds no private key in PEM format");
        CA.node("n1").writeTo(directory, CA);
        write("tls.crt", N1.pem());
        assertRefused(misfit);
        CA.issue(Request.ofNode("n1").key("Ed25519")).writeTo(directory, CA);
        write("tls.crt", N1.pem());
        assertRefused(misfit + ": it is no valid EC key");
    }

    @Test
    void aCertificateThatOthersWouldRefuseIsNamed() throws IOException {
        String own = "tls.crt: the certificate 'CN=n1' ";
        Instant past = Instant.parse("2020-01-01T00:00:00Z");
        Instant future = Instant.parse("2200-01-01T00:00:00Z");
        CA.issue(Request.ofNode("n1").valid(past, past)).writeTo(directory, CA);
        assertRefused(own + "expired at " + past);
        CA.issue(Request.ofNode("n1").valid(future, future)).writeTo(directory, CA);
        assertRefused(own + "is not valid before " + future);
        N1.writeTo(directory, TestCertificate.ca("another"));
        assertRefused(own + "is not signed by a CA in DIR/ca.crt");
        CA.issue(Request.ofNode("n1").onlyForServers()).writeTo(directory, CA);
        assertRefused(
                own
                        + "is refused: Extended key usage does not permit use for TLS"
                        + " client authentication");
    }

    @Test
    void aCertificateThatOnlyTlsRefusesIsNamed() throws IOException {
        N1.writeTo(directory, CA);
        write("tls.crt", N1.pem() + CA.pem().repeat(10));
        String why = assertThrows(CertificateFileException.class, this::open).getMessage();
        assertTrue(
                why.startsWith(directory.resolve("tls.crt") + ": a handshake with it fails"), why);
    }

    @Test
    void aCertificateMustNameThisNodeAndNoOther() throws IOException {
        String must =
                "tls.crt: the certificate must name the URI quorate://quorate/node/n1 and no other"
                        + " node, but names ";
        CA.issue(new Request("CN=n1")).writeTo(directory, CA);
        assertRefused(must + "no URI");
        CA.issue(new Request("CN=n1").uri("quorate://other/node/n1")).writeTo(directory, CA);
        assertRefused(must + "quorate://other/node/n1");
        CA.issue(Request.ofNode("n1").uri("quorate://quorate/node/n2")).writeTo(directory, CA);
        assertRefused(must + "quorate://quorate/node/n1, quorate://quorate/node/n2");
    }

    @Test
    void aNodeStartsWithoutItsHostNameButNeverLosesIt() throws IOException {
        TestCertificate hostless = CA.issue(new Request("CN=n1").uri("quorate://quorate/node/n1"));
        hostless.writeTo(directory, CA);
        CertificateStore store = open();
        N1.writeTo(directory, CA);
        store.reload();
        hostless.writeTo(directory, CA);
        store.reload();
        assertEquals(N1.certificate(), store.current().certificate());
        assertEquals(1, store.failures());
    }

    @Test
    void aNewCertificateWithTheOldKeyLeavesTheOldPairAndCountsOneFailure() throws IOException {
        N1.writeTo(directory, CA);
        CertificateStore store = open();
        TestCertificate renewed = CA.node("n1");
        write("tls.crt", renewed.pem());
        store.reload();
        store.reload();
        assertEquals(N1.certificate(), store.current().certificate());
        assertTrue(store.isFailing());

        renewed.writeTo(directory, CA);
        store.reload();
        assertEquals(renewed.certificate(), store.current().certificate());
        assertFalse(store.isFailing());
        assertEquals(1, store.failures());
    }

    /** Replaces the files as the kubelet does, while they are read again and again. */
    @Test
    void aSwapOfTheDataLinkGivesOneWholePair() throws Exception {
        List<TestCertificate> pairs = List.of(N1, CA.node("n1"));
        swap(0, N1);
        for (String file : FILES)
            Files.createSymbolicLink(directory.resolve(file), Path.of("..data", file));
        List<CertificateFiles> whole = new ArrayList<>();
        CertificateFiles.Source source = CertificateFiles.ofNode(directory, Optional.empty());
        whole.add(source.read());
        swap(1, pairs.get(1));
        whole.add(source.read());
        var kubelet =
                new FutureTask<>(() -> {
                    for (int round = 2; round < 300; round++) swap(round, pairs.get(round % 2));
                    return true;
                });
        Thread.ofPlatform().start(kubelet);
        while (!kubelet.isDone()) assertTrue(whole.contains(source.read()));
        assertTrue(kubelet.get());
    }

    private void swap(int round, TestCertificate pair) throws IOException {
        Path next = pair.writeTo(directory.resolve(".." + round), CA);
        Path link = Files.createSymbolicLink(directory.resolve("..data_tmp"), next.getFileName());
        Files.move(link, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
        for (String file : FILES)
            Files.deleteIfExists(directory.resolve(".." + (round - 1)).resolve(file));
    }
}
