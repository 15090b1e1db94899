package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.boot.config.KvdConfig;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.Liveness;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Three whole nodes. Another program has the UDP port of n3. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class SwimWiringTest {

    private static final long LOOK_NANOS = 100_000_000;

    private TestNodes nodes;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        nodes = new TestNodes(directory, 3);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aMemberWithoutUdpIsAliveUntilItStopsAndAgainWhenItIsBack() throws Exception {
        KvdConfig n1 = nodes.config(1);
        KvdConfig n3 = nodes.config(3);
        try (var other = new DatagramSocket(n3.addresses().peerListen().toSocketAddress())) {
            nodes.startAll();
            await(
                    n1,
                    "peer_answers_udp{peer=\"n2\"} 1",
                    "peer_answers_udp{peer=\"n3\"} 0",
                    "peer_alive{peer=\"n3\"} 1");
            await(n3, "peer_alive{peer=\"n1\"} 1", "peer_alive{peer=\"n2\"} 1");

            for (int bytes : List.of(3, 60_000)) {
                other.send(
                        new DatagramPacket(
                                new byte[bytes],
                                bytes,
                                n1.addresses().peerListen().toSocketAddress()));
            }
            await(n1, "liveness_dropped_total 2");

            nodes.stop(3);
            await(n1, "peer_dead{peer=\"n3\"} 1");
            assertEquals(Liveness.LIVENESS_DEAD, status(n1).getMembers(2).getLiveness());
        }
        nodes.start(3);
        await(n1, "peer_alive{peer=\"n3\"} 1", "peer_answers_udp{peer=\"n3\"} 1");
    }

    private StatusResponse status(KvdConfig node) {
        return ClusterGrpc.newBlockingStub(nodes.plain(node.addresses().clientListen()))
                .status(StatusRequest.getDefaultInstance());
    }

    /** Waits for one scrape that has all these series. */
    private static void await(KvdConfig node, String... series) throws IOException {
        URI page = URI.create("http://" + node.addresses().httpListen() + "/metrics");
        while (true) {
            try (var in = page.toURL().openStream()) {
                String scrape = new String(in.readAllBytes(), UTF_8);
                if (Stream.of(series).allMatch(scrape::contains)) return;
                assertFalse(Thread.interrupted(), scrape);
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }
}
