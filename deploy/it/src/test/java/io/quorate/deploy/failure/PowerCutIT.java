package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LargeValues;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.LoopDisk;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Nodes lose their power while clients write. Unlike after {@code kill -9}, whatever a node wrote
 * and did not fsync is gone.
 */
@Timeout(600)
class PowerCutIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int WRITES = 40;

    /** More than a node applies before it flushes its store and cuts its journal. */
    private static final int FLUSHED_MEBIBYTES = 72;

    /** The kernel may write any file just before a cut, but hardly before each of them. */
    private boolean hasLostUnforcedBytes;

    @Test
    void aClusterKeepsEveryAcknowledgedWrite() throws IOException {
        try (var first = new LoopDisk("power-cut-disk-1");
                var second = new LoopDisk("power-cut-disk-2");
                var third = new LoopDisk("power-cut-disk-3");
                var cluster =
                        LocalCluster.startedAt(
                                "power-cut",
                                List.of(
                                        first.environment(),
                                        second.environment(),
                                        third.environment()));
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(WRITES);
            cutPowerAndRestart(cluster, first, second, third);
            assertTrue(hasLostUnforcedBytes, "the cuts lose nothing");
            writer.awaitAcknowledged(WRITES);
            writer.stop();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            }
        }
    }

    /** No other member can hide a loss here, and the oldest writes are in the store alone. */
    @Test
    void aSingleNodeKeepsWhatItHasMovedFromItsJournalToItsStore() throws IOException {
        try (var disk = new LoopDisk("power-cut-alone-disk");
                var cluster =
                        LocalCluster.startedAt("power-cut-alone", List.of(disk.environment()));
                var writer = new RecordingWriter(cluster.endpoints());
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.node("n1");
            writer.awaitAcknowledged(WRITES);
            Path oldest =
                    node.dataDir().resolve("journal/segment-0000000000000001.journal").toRealPath();
            LargeValues.write(cluster.endpoints(), "large/", FLUSHED_MEBIBYTES);
            var large = RangeQuery.prefix(Bytes.utf8("large/"));
            long written = client.count(large).count();
            node.await(DEADLINE, "has cut its journal", () -> Files.notExists(oldest));
            for (int cut = 1; cut <= 2; cut++) {
                cutPowerAndRestart(cluster, disk);
                writer.awaitAcknowledged(WRITES);
            }
            assertTrue(hasLostUnforcedBytes, "the cuts lose nothing");
            writer.stop();
            DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            assertEquals(written, client.count(large).count());
        }
    }

    /** The last segment still has the batches of its file's earlier use behind the new ones. */
    @Test
    void aSingleNodeRecoversFromAReusedSegment() throws IOException {
        try (var disk = new LoopDisk("power-cut-reused-disk");
                var cluster =
                        LocalCluster.startedAt(
                                "power-cut-reused",
                                List.of(disk.environment()),
                                "--journal-tail=1MiB");
                var writer = new RecordingWriter(cluster.endpoints());
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.node("n1");
            for (int round = 0; !isLastSegmentReused(node); round++) {
                assertTrue(round < FLUSHED_MEBIBYTES, "no segment is reused");
                LargeValues.write(cluster.endpoints(), "large/" + round + "/", 2);
            }
            var large = RangeQuery.prefix(Bytes.utf8("large/"));
            long written = client.count(large).count();
            writer.awaitAcknowledged(WRITES);
            cutPowerAndRestart(cluster, disk);
            writer.awaitAcknowledged(WRITES);
            writer.stop();
            DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            assertEquals(written, client.count(large).count());
            assertEquals(
                    64 << 10,
                    client.get(Bytes.utf8("large/0/0/0")).kv().orElseThrow().value().size());
        }
    }

    /** A segment's format version follows its magic number of eight bytes. */
    private static boolean isLastSegmentReused(KvdNode node) throws IOException {
        try (Stream<Path> files = Files.list(node.dataDir().resolve("journal"))) {
            Path last =
                    files.filter(file -> file.toString().endsWith(".journal"))
                            .max(Path::compareTo)
                            .orElseThrow();
            try (InputStream header = Files.newInputStream(last)) {
                return header.readNBytes(9)[8] == 3;
            }
        }
    }

    private void cutPowerAndRestart(LocalCluster cluster, LoopDisk... disks) throws IOException {
        KvdNode.killAtOnce(cluster.nodes());
        cluster.nodes().forEach(KvdNode::awaitEnd);
        for (LoopDisk disk : disks) {
            Path unforced = disk.root().resolve("unforced-" + UUID.randomUUID());
            Files.writeString(unforced, "in the cache");
            disk.cutOff();
            disk.remount();
            hasLostUnforcedBytes |= unforced.toFile().length() == 0;
        }
        cluster.startAll();
    }
}
