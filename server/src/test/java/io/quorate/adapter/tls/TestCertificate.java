package io.quorate.adapter.tls;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate with its key, for the cluster named quorate.
 *
 * @param chain the certificate, then the CAs above it without the root
 */
public record TestCertificate(List<X509Certificate> chain, KeyPair keys) {

    private static final AtomicLong SERIALS = new AtomicLong();

    /** A new root CA. */
    public static TestCertificate ca(String name) {
        return new Request("CN=" + name).asCa().sign(Optional.empty());
    }

    /** A certificate for a node on loopback. */
    public TestCertificate node(String id) {
        return issue(Request.ofNode(id));
    }

    public TestCertificate user(String name) {
        return issue(new Request("CN=" + name).uri("quorate://quorate/user/" + name));
    }

    public TestCertificate issue(Request request) {
        return request.sign(Optional.of(this));
    }

    /** The same certificate with the other valid form of its signature, which needs no key. */
    public TestCertificate withOtherSignature() throws GeneralSecurityException, IOException {
        var whole = ASN1Sequence.getInstance(certificate().getEncoded());
        var pair = ASN1Sequence.getInstance(certificate().getSignature());
        BigInteger n = ((ECPublicKey) keys.getPublic()).getParams().getOrder();
        var s =
                new ASN1Integer(
                        n.subtract(ASN1Integer.getInstance(pair.getObjectAt(1)).getValue()));
        var signature =
                new DERBitString(new DERSequence(new ASN1Encodable[] {pair.getObjectAt(0), s}));
        var twin =
                new DERSequence(
                        new ASN1Encodable[] {
                            whole.getObjectAt(0), whole.getObjectAt(1), signature
                        });
        var holder = new X509CertificateHolder(twin.getEncoded());
        return new TestCertificate(
                List.of(new JcaX509CertificateConverter().getCertificate(holder)), keys);
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    public String fingerprint() {
        return Fingerprints.of(certificate());
    }

    /** Writes tls.crt and tls.key, and the CAs as ca.crt. Returns the directory. */
    public Path writeTo(Path directory, TestCertificate... cas) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("tls.crt"), pem());
        Files.writeString(
                directory.resolve("tls.key"), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        Files.writeString(
                directory.resolve("ca.crt"),
                Stream.of(cas).map(TestCertificate::pem).collect(Collectors.joining()));
        return directory;
    }

    public String pem() {
        var text = new StringBuilder();
        try {
            for (X509Certificate each : chain) text.append(pem("CERTIFICATE", each.getEncoded()));
        } catch (GeneralSecurityException failed) {
            throw new AssertionError(failed);
        }
        return text.toString();
    }

    static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label);
    }

    public KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry(
                "own", keys.getPrivate(), new char[0], chain.toArray(X509Certificate[]::new));
        var factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }

    /** For a client that trusts this CA. */
    public TrustManagerFactory trust() throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setCertificateEntry("ca", certificate());
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory;
    }

    /** For a client that trusts this CA, and shows the certificate of these keys, if any. */
    public SSLContext client(KeyManager... own) throws GeneralSecurityException, IOException {
        var context = SSLContext.getInstance("TLS");
        context.init(own, trust().getTrustManagers(), null);
        return context;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    /** What a certificate will say. */
    public static final class Request {

        private final String subject;
        private final List<GeneralName> names = new ArrayList<>();
        private String algorithm = "EC";
        private Instant from = Instant.now().minus(Duration.ofDays(1));
        private Instant until = Instant.now().plus(Duration.ofDays(30));
        private KeyPurposeId[] purposes = {
            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
        };
        private boolean isCa;
        private Optional<KeyPair> oldKeys = Optional.empty();

        public Request(String subject) {
            this.subject = subject;
        }

        public static Request ofNode(String id) {
            return new Request("CN=" + id).uri("quorate://quorate/node/" + id).ip("127.0.0.1");
        }

        public Request uri(String uri) {
            names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri));
            return this;
        }

        public Request ip(String address) {
            names.add(new GeneralName(GeneralName.iPAddress, address));
            return this;
        }

        Request dns(String name) {
            names.add(new GeneralName(GeneralName.dNSName, name));
            return this;
        }

        Request key(String kind) {
            algorithm = kind;
            return this;
        }

        Request valid(Instant begin, Instant end) {
            from = begin;
            until = end;
            return this;
        }

        Request onlyForServers() {
            purposes = new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
            return this;
        }

        Request withKeyOf(TestCertificate old) {
            oldKeys = Optional.of(old.keys());
            return this;
        }

        Request asCa() {
            isCa = true;
            return this;
        }

        @SuppressWarnings("JavaUtilDate") // The library takes nothing else.
        private TestCertificate sign(Optional<TestCertificate> issuer) {
            try {
                var generator = KeyPairGenerator.getInstance(algorithm);
                if (algorithm.equals("EC")) generator.initialize(256);
                if (algorithm.equals("RSA")) generator.initialize(2048);
                KeyPair keys = oldKeys.orElseGet(generator::generateKeyPair);
                var name = new X500Name(subject);
                var builder =
                        new JcaX509v3CertificateBuilder(
                                issuer.map(TestCertificate::subject).orElse(name),
                                BigInteger.valueOf(SERIALS.incrementAndGet()),
                                Date.from(from),
                                Date.from(until),
                                name,
                                keys.getPublic());
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa));
                if (!isCa)
                    builder.addExtension(
                            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
                if (!names.isEmpty()) {
                    var all = new GeneralNames(names.toArray(GeneralName[]::new));
                    builder.addExtension(Extension.subjectAlternativeName, false, all);
                }
                var signer =
                        new JcaContentSignerBuilder("SHA256withECDSA")
                                .build(issuer.map(TestCertificate::keys).orElse(keys).getPrivate());
                List<X509Certificate> chain = new ArrayList<>();
                chain.add(new JcaX509CertificateConverter().getCertificate(builder.build(signer)));
                issuer.filter(ca -> !ca.isRoot()).ifPresent(ca -> chain.addAll(ca.chain()));
                return new TestCertificate(chain, keys);
            } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
                throw new AssertionError(failed);
            }
        }
    }

    private X500Name subject() {
        return X500Name.getInstance(certificate().getSubjectX500Principal().getEncoded());
    }

    private boolean isRoot() {
        return certificate()
                .getSubjectX500Principal()
                .equals(certificate().getIssuerX500Principal());
    }
}
