package io.quorate.adapter.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.X509TrustManager;

/**
 * Verifies the peer's certificate chain. A node's certificate must come from a node CA, and a
 * user's certificate from a user CA.
 */
record ChainVerifier(TrustedCas nodes, TrustedCas users) implements X509TrustManager {

    void verify(List<X509Certificate> chain, TrustedCas.Usage usage) throws CertificateException {
        boolean isOfNode = CertificateNames.isOfNode(chain.getFirst());
        (isOfNode ? nodes : users).verify(chain, usage);
        if (isOfNode && chain.stream().anyMatch(this::signsOnlyUsers)) {
            String ca = "a CA in " + users.file() + ", which signs only users";
            throw new CertificateException("a node's certificate comes from " + ca);
        }
    }

    /**
     * Whether a CA is trusted only for user certificates. CAs are compared by public key, because
     * the user CA's certificate may have been renewed, or may be an intermediate certificate under
     * the nodes' root CA.
     */
    private boolean signsOnlyUsers(X509Certificate ca) {
        return users.hasKeyOf(ca) && !nodes.hasKeyOf(ca);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyExchange)
            throws CertificateException {
        verify(List.of(chain), TrustedCas.Usage.CLIENT);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyExchange)
            throws CertificateException {
        verify(List.of(chain), TrustedCas.Usage.SERVER);
    }

    /**
     * Advertises no CAs. Otherwise a client with a certificate from another CA would withhold it
     * and look anonymous, instead of learning that it is rejected.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
