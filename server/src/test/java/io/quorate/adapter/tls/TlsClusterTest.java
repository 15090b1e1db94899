package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeFlags;
import io.quorate.boot.TestNodes;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.recovery.ClusterIdResolver;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.wire.Address;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three whole nodes with TLS. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class TlsClusterTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final int SILENT = 2_000;

    /** A connection that finds the kernel's queue full tries again only after a second. */
    private static final int BACKLOG = 100;

    @TempDir Path directory;
    private TestNodes nodes;

    @BeforeEach
    void create() throws IOException {
        nodes = new TestNodes(directory, ALL.size());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void start(String... modes) throws Exception {
        for (int node : ALL) nodes.startWithTls(node, modes[node - 1]);
        for (int node : ALL) nodes.awaitReady(node);
    }

    /** Each member answers the datagrams of each other, so all links are open. */
    private void awaitDatagrams() throws Exception {
        for (int node : ALL) {
            for (int peer : ALL) {
                String series = "peer_answers_udp{peer=\"n" + peer + "\"}";
                if (peer != node) Await.until(node + series, () -> nodes.metric(node, series) == 1);
            }
        }
    }

    /** Followers forward it, once they know a leader. */
    private static void put(ManagedChannel member) throws Exception {
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        GrpcCalls.done(() -> KvGrpc.newBlockingV2Stub(member).put(put));
    }

    private Address clientPort(int node) {
        return nodes.config(node).addresses().clientListen();
    }

    @Test
    void bothWorksWithOffAndWithOnly() throws Exception {
        start("both", "off", "both");
        awaitDatagrams();
        for (int node : ALL) put(nodes.plain(clientPort(node)));
        Path files = nodes.ca.node("n9").writeTo(directory.resolve("tls-n9"), nodes.ca);
        KvdConfig joining =
                NodeFlags.config(
                        List.of(
                                "--id=n9",
                                "--join=" + clientPort(2),
                                "--data-dir=" + directory.resolve("n9"),
                                "--tls-dir=" + files,
                                "--client-tls=both"));
        assertEquals(
                nodes.config(2).cluster().id(), ClusterIdResolver.resolve(joining).cluster().id());

        nodes.startWithTls(2, "only");
        for (int node : ALL) nodes.awaitReady(node);
        awaitDatagrams();
        for (int node : ALL) put(nodes.secure(clientPort(node)));
    }

    @Test
    void aNewCaCostsNoElectionAndEndsTheStreamsOfTheOldOne() throws Exception {
        // So long that a busy machine causes no election.
        //
        for (int node : ALL) nodes.startWithTls(node, "only", "--election-timeout=5s");
        for (int node : ALL) nodes.awaitReady(node);
        awaitDatagrams();
        var health =
                HealthGrpc.newBlockingV2Stub(
                                nodes.secure(clientPort(1), nodes.ca.user("app").keyManagers()))
                        .watch(HealthCheckRequest.getDefaultInstance());
        health.read();
        double term = nodes.metric(1, "server_term");

        TestCertificate next = TestCertificate.ca("next");
        for (int node : ALL) nodes.replace(node, nodes.ca.node("n" + node), nodes.ca, next);
        for (int node : ALL) nodes.replace(node, next.node("n" + node), nodes.ca, next);
        for (int node : ALL) nodes.replace(node, next.node("n" + node), next);
        // The old links are cut when this stream is.
        assertThrows(StatusException.class, health::read);
        for (int node : ALL) {
            nodes.awaitReady(node);
            assertEquals(term, nodes.metric(node, next, "server_term"));
            assertEquals(0, nodes.metric(node, next, "liveness_deaths_total"));
        }
    }

    /** Each port ends a request in plain text, once it has accepted all connections before it. */
    private static void awaitAccepted(Address port) throws IOException {
        try (var socket = new Socket(port.host(), port.port())) {
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
            assertTrue(socket.getInputStream().read() > 0);
        }
    }

    @Test
    void silentConnectionsAtEveryPortEndAndKeepNobodyOut() throws Exception {
        start("only", "only", "only");
        nodes.stop(3);
        var ports = nodes.config(1).addresses();
        List<Socket> silent = new ArrayList<>();
        try {
            for (Address port :
                    List.of(ports.httpListen(), ports.clientListen(), ports.peerListen())) {
                for (int i = 1; i <= SILENT; i++) {
                    silent.add(new Socket(port.host(), port.port()));
                    if (i % BACKLOG == 0) awaitAccepted(port);
                }
            }
            nodes.startWithTls(3, "only");
            awaitDatagrams();
            nodes.awaitReady(1);
            put(nodes.secure(ports.clientListen()));
            for (Socket socket : silent) assertEquals(-1, socket.getInputStream().read());
        } finally {
            for (Socket socket : silent) socket.close();
        }
        String evicted = "tls_handshake_failures_total{port=\"peer\",reason=\"evicted\"}";
        assertTrue(nodes.metric(1, evicted) > 0);
        assertEquals(0, nodes.metric(1, "server_connections_refused_total"));
    }
}
