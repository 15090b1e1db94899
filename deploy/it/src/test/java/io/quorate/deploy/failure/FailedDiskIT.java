package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.LoopDisk;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A node whose disk answers EIO ends, says why, and loses no acknowledged write. */
@Timeout(600)
class FailedDiskIT {

    private static final int HALTED = 3;
    private static final int WRITES = 40;
    private static final int WRITES_OF_THREE_FILES = 70;
    private static final Bytes VALUE = Bytes.wrap(new byte[256 << 10]);

    @Test
    void aLeaderWhoseDiskFailsEndsAndTheOthersGoOn() throws IOException {
        try (var disk = new LoopDisk("failed-disk-1");
                var cluster =
                        LocalCluster.startedAt(
                                "failed-disk",
                                List.of(
                                        disk.environment(),
                                        NodeEnvironment.onLoopback(),
                                        NodeEnvironment.onLoopback()));
                var writer = new RecordingWriter(cluster.endpoints())) {
            KvdNode victim = cluster.node("n1");
            cluster.makeLeader(victim);
            writer.awaitAcknowledged(WRITES);

            disk.cutOff();
            assertEquals(HALTED, victim.awaitEnd(), victim::log);
            writer.awaitAcknowledged(WRITES);

            disk.remount();
            cluster.startAll();
            writer.stop();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            }
        }
    }

    /**
     * Linux reports a lost page once, and the next sync succeeds without it. So a node must not try
     * again. The journal syncs for each write, and the store when its memory is full.
     */
    @ParameterizedTest
    @CsvSource({"journal, 0", "rocksdb:high, 500"})
    void oneFailedSyncEndsANode(String thread, int writesMax) throws IOException {
        String name = "failed-sync-" + thread.replace(':', '-');
        try (var cluster = LocalCluster.started(name, 1, "--store-memtable-size", "4MiB");
                var patient = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.node("n1");
            KvClient hasty = patient.with(patient.options().withTimeout(Duration.ofSeconds(1)));
            List<Bytes> acknowledged = new ArrayList<>();
            while (acknowledged.isEmpty()) write(patient, acknowledged);

            Process tracer = failNextSync(threadId(node, thread));
            try {
                while (node.isAlive()) {
                    write(hasty, acknowledged);
                    assertTrue(acknowledged.size() <= 1 + writesMax, "it goes on taking writes");
                }
                assertEquals(HALTED, node.awaitEnd(), node::log);
            } finally {
                tracer.destroy();
            }
            assertTrue(node.log().contains("Input/output error"), node::log);

            cluster.startAll();
            for (Bytes key : acknowledged) {
                assertEquals(VALUE, patient.get(key).kv().orElseThrow().value());
            }
        }
    }

    /** The journal's next file holds nothing yet, so the node can make another one. */
    @Test
    void aFailedSyncOfAnUnusedFileIsLoggedAndTheNodeGoesOn() throws IOException {
        try (var cluster = LocalCluster.started("failed-sync-ahead", 1)) {
            KvdNode node = cluster.node("n1");
            Process tracer = failNextSync(threadId(node, "journal-ahead"));
            try (var client = LongTimeoutClient.of(cluster.endpoints())) {
                List<Bytes> acknowledged = new ArrayList<>();
                while (acknowledged.size() < WRITES_OF_THREE_FILES) {
                    assertTrue(node.isAlive(), node::log);
                    write(client, acknowledged);
                }
            } finally {
                tracer.destroy();
            }
            assertTrue(node.log().contains("Input/output error"), node::log);
        }
    }

    private static void write(KvClient client, List<Bytes> acknowledged) {
        Bytes key = Bytes.utf8("key/" + acknowledged.size());
        try {
            client.put(key, VALUE);
            acknowledged.add(key);
        } catch (KvException notAcknowledged) {
            // The node owes nothing for this write.
        }
    }

    /** Returns once {@code strace} has attached to the thread. It ends with the thread. */
    private static Process failNextSync(String threadId) throws IOException {
        Process tracer =
                new ProcessBuilder(
                                RequiredTools.find("strace", "strace").toString(),
                                "--attach=" + threadId,
                                "--output=/dev/null",
                                "--inject=fdatasync:error=EIO:when=1")
                        .start();
        String said = tracer.errorReader().readLine();
        RequiredTools.require(
                said.endsWith("attached"), "the right to trace a node (" + said + ")");
        return tracer;
    }

    private static String threadId(KvdNode node, String name) {
        return SystemCommands.run("ps", "-L", "-o", "tid,comm", "-p", Long.toString(node.pid()))
                .lines()
                .filter(line -> line.endsWith(" " + name))
                .map(line -> line.replace(name, "").strip())
                .findFirst()
                .orElseThrow(() -> new AssertionError(node.id() + " has no thread " + name));
    }
}
