package io.quorate.adapter.tls;

import io.netty.util.NetUtil;
import io.quorate.core.NodeId;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The names in the certificates of one cluster: the URIs {@code quorate://CLUSTER/node/ID} and
 * {@code quorate://CLUSTER/user/NAME}. A certificate with several node names, or several user
 * names, identifies no one.
 */
record CertificateNames(String cluster, TlsSettings.CertNames users) {

    /** The kinds of subject alternative names (RFC 5280, section 4.2.1.6). */
    private static final int DNS = 2;

    private static final int URI = 6;
    private static final int IP = 7;

    private static final Pattern ANY_NODE = Pattern.compile("quorate://[^/]*/node/.*");

    String uriOf(NodeId node) {
        return prefix("node") + node.name();
    }

    private String prefix(String kind) {
        return "quorate://" + cluster + "/" + kind + "/";
    }

    Identity identity(X509Certificate certificate) {
        Optional<String> user = isOfNode(certificate) ? Optional.empty() : user(certificate);
        return new Identity(node(certificate), user, Fingerprints.ofAllForms(certificate));
    }

    /** Whether the certificate names a node of any cluster: quorate://CLUSTER/node/NAME. */
    static boolean isOfNode(X509Certificate certificate) {
        return uris(certificate).stream().anyMatch(ANY_NODE.asMatchPredicate());
    }

    Optional<String> node(X509Certificate certificate) {
        return single(after(prefix("node"), certificate)).filter(NodeId::isValid);
    }

    private Optional<String> user(X509Certificate certificate) {
        Stream<String> names =
                switch (users) {
                    case URI -> after(prefix("user"), certificate);
                    case CN -> commonNames(certificate);
                };
        return single(names)
                .filter(name -> !name.isEmpty() && name.chars().noneMatch(Character::isISOControl));
    }

    private static Stream<String> after(String prefix, X509Certificate certificate) {
        return uris(certificate).stream()
                .filter(uri -> uri.startsWith(prefix))
                .map(uri -> uri.substring(prefix.length()));
    }

    private static Optional<String> single(Stream<String> names) {
        List<String> all = names.distinct().toList();
        return all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty();
    }

    private static Stream<String> commonNames(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .filter(String.class::isInstance)
                            .map(String.class::cast);
        } catch (InvalidNameException _) {
            return Stream.empty();
        }
    }

    /** Whether a client that dials this host accepts the certificate (RFC 9525, section 6). */
    static boolean hasHost(X509Certificate certificate, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return alternatives(certificate, IP).stream()
                    .map(NetUtil::createByteArrayFromIpAddressString)
                    .anyMatch(named -> Arrays.equals(named, address));
        }
        String wildcard = host.replaceFirst("^[^.]+\\.", "*.");
        return alternatives(certificate, DNS).stream()
                .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }

    static List<String> uris(X509Certificate certificate) {
        return alternatives(certificate, URI);
    }

    private static List<String> alternatives(X509Certificate certificate, int kind) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            if (all == null) return List.of();
            return all.stream()
                    .filter(name -> name.getFirst().equals(kind))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }
}
