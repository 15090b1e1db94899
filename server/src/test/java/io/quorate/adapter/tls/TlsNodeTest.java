package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.quorate.boot.HostProcess;
import io.quorate.boot.Node;
import io.quorate.boot.NodeFlags;
import io.quorate.boot.TestNodes;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.ClusterIdResolver;
import io.quorate.core.command.ClusterVersion;
import io.quorate.peer.v1.Hello;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.peer.v1.PeerWelcome;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.StatusRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** One whole node whose ports take only TLS. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TlsNodeTest {

    private static final TestCertificate BROWSERS_CA = TestCertificate.ca("public");

    @TempDir static Path directory;
    private static TestNodes nodes;
    private static KvdConfig n1;

    @BeforeAll
    static void start() throws Exception {
        nodes = new TestNodes(directory, 1);
        Path web =
                BROWSERS_CA
                        .issue(new TestCertificate.Request("CN=web"))
                        .writeTo(directory.resolve("web"));
        Files.delete(web.resolve("ca.crt"));
        n1 = nodes.startWithTls(1, "only", "--http-tls-dir=" + web, "--console-writes=on");
        nodes.awaitReady(1);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static ManagedChannel atPeerPort(TestCertificate own) throws Exception {
        return nodes.secure(n1.addresses().peerListen(), own.keyManagers());
    }

    private static PeerWelcome hello(ManagedChannel channel, String from) throws Exception {
        var hello =
                Hello.newBuilder()
                        .setProtocol(1)
                        .setClusterId(n1.cluster().id())
                        .setFrom(from)
                        .setTo("n1")
                        .setIncarnation(5)
                        .setEngine("raft")
                        .setClusterVersion(ClusterVersion.NEWEST);
        var link = PeerGrpc.newBlockingV2Stub(channel).exchange();
        link.write(PeerFrame.newBuilder().setHello(hello).build());
        return link.read();
    }

    private static void status(ManagedChannel channel) throws StatusException {
        var _ = ClusterGrpc.newBlockingV2Stub(channel).status(StatusRequest.getDefaultInstance());
    }

    private static void assertFails(Status.Code code, Executable call) {
        var failure = assertThrows(StatusException.class, call);
        assertEquals(code, failure.getStatus().getCode(), failure::toString);
    }

    @Test
    void aClientWritesAndReadsALargeValue() throws Exception {
        var kv = KvGrpc.newBlockingV2Stub(nodes.secure(n1.addresses().clientListen()));
        byte[] value = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(value);
        ByteString key = ByteString.copyFromUtf8("large");
        kv.put(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value)).build());
        var read = kv.get(GetRequest.newBuilder().setKey(key).build());
        assertArrayEquals(value, read.getKv().getValue().toByteArray());
    }

    @Test
    void aHelloMustComeFromTheNodeOfItsCertificate() throws Exception {
        ManagedChannel n2 = atPeerPort(nodes.ca.node("n2"));
        assertFails(Status.Code.PERMISSION_DENIED, () -> hello(n2, "n3"));
        assertEquals(36, hello(n2, "n2").getDatagramKey().size());
    }

    @Test
    void thePeerPortServesOnlyTheNodesOfThisCluster() throws Exception {
        var foreign = new TestCertificate.Request("CN=n2").uri("quorate://other/node/n2");
        for (TestCertificate stranger : List.of(nodes.ca.user("n2"), nodes.ca.issue(foreign))) {
            assertFails(Status.Code.PERMISSION_DENIED, () -> hello(atPeerPort(stranger), "n2"));
            assertFails(Status.Code.PERMISSION_DENIED, () -> status(atPeerPort(stranger)));
        }
        assertFails(
                Status.Code.UNAVAILABLE, () -> status(nodes.secure(n1.addresses().peerListen())));
        assertFails(
                Status.Code.UNAVAILABLE, () -> status(nodes.plain(n1.addresses().peerListen())));
        status(atPeerPort(nodes.ca.node("n2")));
    }

    @Test
    void plainTextAtTheClientPortIsRefusedAndCounted() throws Exception {
        assertFails(
                Status.Code.UNAVAILABLE, () -> status(nodes.plain(n1.addresses().clientListen())));
        String series = "tls_handshake_failures_total{port=\"client\",reason=\"plain_text\"}";
        assertTrue(nodes.metric(1, BROWSERS_CA, series) >= 1);
    }

    @Test
    void onlyProbesAnswerPlainHttp() throws Exception {
        for (String probe : List.of("/livez", "/readyz", "/readyz/any")) {
            Await.until(
                    probe, () -> nodes.http(1, "GET " + probe + " HTTP/1.1").endsWith("\r\nok\n"));
        }
        for (String page : List.of("/", "/metrics", "/console", "/console/events")) {
            String response = nodes.http(1, "GET " + page + " HTTP/1.1");
            assertTrue(response.startsWith("HTTP/1.1 400"), response);
            assertTrue(
                    response.endsWith(
                            "this port takes only https, except for /livez and /readyz\n"));
        }
    }

    @Test
    void theHttpPortHasItsOwnCertificateAndTellsWhenEachExpires() throws Exception {
        assertThrows(IOException.class, () -> nodes.https(1, nodes.ca, "GET /livez HTTP/1.1"));
        String expiry = "tls_certificate_expiry_timestamp_seconds{file=\"%s\"}";
        assertEquals(
                (double) nodes.ca.certificate().getNotAfter().toInstant().getEpochSecond(),
                nodes.metric(1, BROWSERS_CA, expiry.formatted("ca")));
        assertTrue(nodes.metric(1, BROWSERS_CA, expiry.formatted("http_certificate")) > 0);
        assertEquals(Double.NaN, nodes.metric(1, BROWSERS_CA, expiry.formatted("client_ca")));
    }

    @Test
    void theConsoleAsksItsNodeOverTlsAndTakesAnyNameButOnlyItsOwnScheme() throws Exception {
        String request = "GET /console/keyspaces HTTP/1.1\r\nOrigin: %s://kv.example";
        Await.until(
                "the console lists the keyspaces",
                () ->
                        nodes.https(1, BROWSERS_CA, request.formatted("https"))
                                .contains("\"default\""));
        String foreign = nodes.https(1, BROWSERS_CA, request.formatted("http"));
        assertTrue(foreign.startsWith("HTTP/1.1 403"), foreign);
    }

    private static KvdConfig joining(Path files) {
        return NodeFlags.config(
                List.of(
                        "--id=n9",
                        "--join=" + n1.addresses().clientListen(),
                        "--data-dir=" + directory.resolve("n9"),
                        "--tls-dir=" + files));
    }

    @Test
    void aNewNodeAsksForTheClusterIdOverTls() throws Exception {
        Path files = nodes.ca.node("n9").writeTo(directory.resolve("tls-n9"), nodes.ca);
        assertEquals(n1.cluster().id(), ClusterIdResolver.resolve(joining(files)).cluster().id());

        BROWSERS_CA.node("n9").writeTo(files, BROWSERS_CA);
        String why =
                assertThrows(
                                StartupException.class,
                                () -> ClusterIdResolver.resolve(joining(files)))
                        .getMessage();
        assertTrue(
                why.contains("'CN=n1' is not signed by a CA in " + files.resolve("ca.crt")), why);
    }

    @Test
    void aNodeWithoutItsCertificateDoesNotStartAndMakesNoDirectory() {
        Path missing = directory.resolve("missing");
        var refused =
                assertThrows(
                        StartupException.class,
                        () -> Node.start(joining(missing), HostProcess.dedicated(_ -> {})));
        assertEquals(missing.resolve("tls.crt") + ": does not exist", refused.getMessage());
        assertFalse(Files.exists(directory.resolve("n9")));
    }
}
