package io.quorate.cli.auth;

import io.quorate.cli.base.UserCertificate;
import io.quorate.cli.output.FileErrors;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Locale;

@Command(
        name = "revoke-cert",
        description = "Makes the members refuse a client certificate.",
        footer = {
            "",
            "Of a chain in one file, this revokes the first certificate. A fingerprint is",
            "the SHA-256 of the certificate, with or without colons, as",
            "'openssl x509 -noout -fingerprint -sha256' prints it.",
            "",
            "Examples:",
            "  kvctl user revoke-cert certs/alice/tls.crt"
        })
final class UserRevokeCertCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "FILE|FINGERPRINT", description = "The certificate.")
    private String certificate;

    @Override
    protected int run(KvClient client) throws IOException {
        String digits = certificate.replace(":", "").toLowerCase(Locale.ROOT);
        String fingerprint =
                digits.matches("[0-9a-f]{64}") ? digits : fingerprint(Path.of(certificate));
        return report(client.users().revokeCertificate(fingerprint), "revoked " + fingerprint);
    }

    private String fingerprint(Path file) throws IOException {
        if (Files.notExists(file))
            throw usageError(
                    file + " is neither a file nor a fingerprint of 64 hexadecimal digits");
        FileErrors.checkIsNoDirectory(file);
        try (InputStream in = Files.newInputStream(file)) {
            var factory = CertificateFactory.getInstance("X.509");
            var first = (X509Certificate) factory.generateCertificate(in);
            if (first.getBasicConstraints() >= 0)
                throw usageError(
                        file
                                + " is a CA, and what it has signed would stay valid:"
                                + " name a user's certificate, or change the CA");
            if (UserCertificate.isOfNode(first))
                throw usageError(
                        file
                                + " is a node's certificate, which cannot be revoked:"
                                + " replace the member, or change the CA");
            byte[] der = first.getEncoded();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(der));
        } catch (GeneralSecurityException none) {
            throw usageError(file + " does not begin with a certificate");
        }
    }
}
