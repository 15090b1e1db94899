package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.tls.TestCertificate.Request;
import io.quorate.adapter.tls.TlsSettings.CertNames;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Whom a certificate names. */
final class CertificateNamesTest {

    private static final TestCertificate CA = TestCertificate.ca("ca");

    private static String named(CertNames users, String subject, String... uris) {
        var request = new Request(subject);
        for (String uri : uris) request.uri("quorate://" + uri);
        Identity is = new CertificateNames("c", users).identity(CA.issue(request).certificate());
        return is.node().map(id -> "node " + id).orElse("")
                + is.user().map(name -> "user " + name).orElse("");
    }

    @Test
    void aUriNamesOneNodeOrOneUserOfThisCluster() {
        assertEquals("node n1", named(CertNames.URI, "CN=x", "c/node/n1"));
        assertEquals("user app", named(CertNames.URI, "CN=x", "c/user/app", "d/user/root"));
        assertEquals("", named(CertNames.URI, "CN=x", "cc/user/app"));
        assertEquals("", named(CertNames.URI, "CN=x", "c/user/app", "c/user/root"));
        assertEquals("", named(CertNames.URI, "CN=x", "c/node/n1/more"));
        assertEquals("", named(CertNames.URI, "CN=root"));
    }

    @Test
    void aCommonNameCountsOnlyIfTheOperatorSaysSo() {
        assertEquals("user root", named(CertNames.CN, "O=us,CN=root", "c/user/app"));
        assertEquals("", named(CertNames.CN, "CN=root,CN=app"));
        assertEquals("", named(CertNames.CN, "CN=root\nforged"));
    }

    @Test
    void aNodeIsNeverAUser() {
        assertEquals("node n1", named(CertNames.URI, "CN=x", "c/node/n1", "c/user/root"));
        assertEquals("node n1", named(CertNames.CN, "CN=root", "c/node/n1"));
        assertEquals("", named(CertNames.CN, "CN=root", "d/node/n1"));
    }

    @Test
    void hostsMatchAsClientsMatchThem() {
        var certificate =
                CA.issue(new Request("CN=cn").dns("*.kv.svc").dns("One").ip("::1")).certificate();
        assertEquals(
                List.of("a.kv.svc", "one", "0:0:0:0:0:0:0:1"),
                Stream.of(
                                "a.kv.svc",
                                "a.b.kv.svc",
                                "kv.svc",
                                "one",
                                "cn",
                                "0:0:0:0:0:0:0:1",
                                "127.0.0.1")
                        .filter(host -> CertificateNames.hasHost(certificate, host))
                        .toList());
    }
}
