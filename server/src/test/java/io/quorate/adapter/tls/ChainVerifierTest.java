package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.wire.PemFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;

final class ChainVerifierTest {

    @Test
    void aCaOfUsersMakesNoNodeEvenUnderTheRootOfTheNodes(@TempDir Path directory) throws Exception {
        TestCertificate root = TestCertificate.ca("root");
        TestCertificate ofUsers = root.issue(new TestCertificate.Request("CN=users").asCa());
        var verifier =
                new ChainVerifier(
                        trusted(directory.resolve("ca.crt"), root),
                        trusted(directory.resolve("users.crt"), ofUsers));

        verifier.verify(root.node("n1").chain(), TrustedCas.Usage.CLIENT);
        verifier.verify(ofUsers.user("app").chain(), TrustedCas.Usage.CLIENT);
        TestCertificate renewed =
                root.issue(new TestCertificate.Request("CN=users").asCa().withKeyOf(ofUsers));
        for (TestCertificate ca : List.of(ofUsers, renewed)) {
            var refused =
                    assertThrows(
                            CertificateException.class,
                            () -> verifier.verify(ca.node("n2").chain(), TrustedCas.Usage.CLIENT));
            assertTrue(
                    refused.getMessage().endsWith("which signs only users"), refused::getMessage);
        }
    }

    private static TrustedCas trusted(Path file, TestCertificate ca) throws Exception {
        return TrustedCas.of(PemFile.read(Files.writeString(file, ca.pem()), file));
    }
}
