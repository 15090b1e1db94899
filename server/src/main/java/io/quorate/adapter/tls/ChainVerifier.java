package io.quorate.adapter.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.X509TrustManager;

/** Verifies the other end of a connection. The CAs of users cannot make a node, nor the reverse. */
record ChainVerifier(TrustedCas nodes, TrustedCas users) implements X509TrustManager {

    void verify(List<X509Certificate> chain, TrustedCas.Usage usage) throws CertificateException {
        (CertificateNames.isOfNode(chain.getFirst()) ? nodes : users).verify(chain, usage);
        if (CertificateNames.isOfNode(chain.getFirst())
                && chain.stream().anyMatch(this::signsOnlyUsers)) {
            throw new CertificateException(
                    "a node's certificate comes from a CA in "
                            + users.file()
                            + ", which signs only users");
        }
    }

    /** It may be an intermediate CA under the root of the nodes, also a renewed one. */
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
     * A client that is told the CAs withholds a certificate of another one, and would pass for a
     * client without any. This way it learns that its certificate is refused.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
