package io.quorate.cli.cert;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Signs node and user certificates. All cryptography is the JDK's; Bouncy Castle only encodes. */
record CertificateAuthority(Credential own) {

    private static final Duration VALIDITY = Duration.ofDays(3653);

    /** How far a new certificate is backdated, so that machines with slow clocks accept it. */
    private static final Duration BACKDATE = Duration.ofDays(1);

    private static final int SERIAL_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    record Credential(X509Certificate certificate, PrivateKey key) {}

    /** Creates a CA. Its name has a random part, to tell old and new CAs apart in a rotation. */
    static Credential selfSigned(String cluster) throws IOException, GeneralSecurityException {
        KeyPair keys = newKeys();
        X500Name name = name(cluster, "Quorate CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        var draft =
                draft(name, name, keys.getPublic(), VALIDITY)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        return new Credential(signed(draft, keys.getPrivate()), keys.getPrivate());
    }

    /** The name of the CA's cluster, from the organization field of its certificate. */
    Optional<String> cluster() {
        return Stream.of(subject().getRDNs(BCStyle.O))
                .map(part -> part.getFirst().getValue().toString())
                .findFirst();
    }

    Credential issue(Subject subject, String cluster, Duration validity)
            throws IOException, GeneralSecurityException {
        KeyPair keys = newKeys();
        var issuer =
                new JcaX509ExtensionUtils()
                        .createAuthorityKeyIdentifier(own.certificate().getPublicKey());
        var draft = draft(subject(), name(cluster, subject.name()), keys.getPublic(), validity);
        draft.addExtension(Extension.authorityKeyIdentifier, false, issuer)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, purposes(subject))
                .addExtension(Extension.subjectAlternativeName, false, names(subject, cluster));
        return new Credential(signed(draft, own.key()), keys.getPrivate());
    }

    private X500Name subject() {
        return X500Name.getInstance(own.certificate().getSubjectX500Principal().getEncoded());
    }

    /**
     * The certificate's extended key usages. A node's certificate is for both TLS server and TLS
     * client, because a node also connects to other members.
     */
    private static ExtendedKeyUsage purposes(Subject subject) {
        KeyPurposeId[] both = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        return switch (subject) {
            case Subject.Node _ -> new ExtendedKeyUsage(both);
            case Subject.User _ -> new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
        };
    }

    private static GeneralNames names(Subject subject, String cluster) {
        List<GeneralName> names = new ArrayList<>();
        switch (subject) {
            case Subject.Node node -> {
                names.add(uri(cluster + "/node/" + node.name()));
                for (String host : node.hosts()) names.add(hostName(host));
            }
            case Subject.User user -> names.add(uri(cluster + "/user/" + user.name()));
        }
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static GeneralName hostName(String host) {
        int kind = Subject.Node.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName;
        return new GeneralName(kind, host);
    }

    private static GeneralName uri(String rest) {
        return new GeneralName(GeneralName.uniformResourceIdentifier, "quorate://" + rest);
    }

    private static X500Name name(String cluster, String commonName) {
        return new X500NameBuilder()
                .addRDN(BCStyle.O, cluster)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    private static X509v3CertificateBuilder draft(
            X500Name issuer, X500Name subject, PublicKey key, Duration validity)
            throws IOException, GeneralSecurityException {
        Instant now = Instant.now();
        Date from = Date.from(now.minus(BACKDATE));
        Date until = Date.from(now.plus(validity));
        var serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        var keyId = new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
        return new JcaX509v3CertificateBuilder(issuer, serial, from, until, subject, key)
                .addExtension(Extension.subjectKeyIdentifier, false, keyId);
    }

    private static X509Certificate signed(X509v3CertificateBuilder draft, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            var signer = new JcaContentSignerBuilder(algorithm).build(key);
            return new JcaX509CertificateConverter().getCertificate(draft.build(signer));
        } catch (OperatorCreationException unsupported) {
            throw new GeneralSecurityException("the CA's key is neither EC nor RSA", unsupported);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }
}
