package io.quorate.cli.bench;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.StatusRuntimeException;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The hand-written messages against a real etcd: skipped where none is installed, unless {@code
 * QUORATE_TOOLS} is {@code required}.
 */
@Timeout(60)
@Tag("slow")
final class EtcdTargetTest {

    @Test
    void etcdIsPutToReadFromAndAskedWhoLeads(@TempDir Path directory) throws Exception {
        Path etcd = Path.of("/usr/bin/etcd");
        boolean isRequired = "required".equals(System.getenv("QUORATE_TOOLS"));
        assumeTrue(Files.isExecutable(etcd) || isRequired, "etcd is not installed");
        int port = FreePorts.take();
        int peerPort = FreePorts.take();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + peerPort;
        Process process =
                new ProcessBuilder(
                                etcd.toString(),
                                "--name",
                                "n0",
                                "--data-dir",
                                directory.resolve("data").toString(),
                                "--listen-client-urls",
                                client,
                                "--advertise-client-urls",
                                client,
                                "--listen-peer-urls",
                                peer,
                                "--initial-advertise-peer-urls",
                                peer,
                                "--initial-cluster",
                                "n0=" + peer)
                        .redirectErrorStream(true)
                        .redirectOutput(new File(directory.toFile(), "log"))
                        .start();
        try (var target = new EtcdTarget(List.of("127.0.0.1:" + port))) {
            awaitLeader(target);
            target.followLeader();
            byte[] key = "k".getBytes(StandardCharsets.UTF_8);
            byte[] value = {1, 2, 3};
            target.put(0, key, value, 5_000);
            assertArrayEquals(value, target.get(0, key, false, 5_000).value());
            assertArrayEquals(value, target.get(0, key, true, 5_000).value());
            BenchReport puts = new ClosedLoop(target.puts(50, 16), 8, 50).once();
            assertEquals(50, puts.latencies().getTotalCount());
            BenchReport gets = new ClosedLoop(target.gets(50, false), 8, 50).once();
            assertEquals(50, gets.latencies().getTotalCount());
            assertArrayEquals(
                    KvTarget.value(49, 16),
                    target.get(0, EtcdTarget.key(49), false, 5_000).value());
        } finally {
            process.destroyForcibly();
            assertTrue(process.waitFor(10, TimeUnit.SECONDS));
        }
    }

    private static void awaitLeader(EtcdTarget target) {
        while (true) {
            try {
                if (target.leaderOfAll() == 0) return;
            } catch (StatusRuntimeException notYet) {
                Thread.yield();
            }
        }
    }
}
