package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A journal is corrupted on the disk of a real node. */
@EmbeddedNodes
class DamagedJournalIT {

    private static final Duration REPAIRED_DEADLINE = Duration.ofSeconds(120);
    private static final int BYTES_FLIPPED = 64;

    @Test
    @Timeout(600)
    void aFollowerWithACorruptJournalIsRepairedAndVotesAgain() throws IOException {
        try (var cluster = LocalCluster.started("damaged-journal", 3);
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(300);
            KvdNode leader = cluster.awaitLeader();
            List<KvdNode> followers =
                    cluster.nodes().stream().filter(node -> node != leader).toList();
            KvdNode damaged = followers.getFirst();
            damaged.kill();
            damaged.awaitEnd();
            flipBytesInTheMiddle(damaged);
            writer.awaitAcknowledged(100);

            cluster.start(damaged);
            damaged.await(
                    REPAIRED_DEADLINE,
                    "is mended",
                    () -> damaged.log().contains("mended: the log"));
            assertTrue(
                    damaged.log().contains("mending: the journal has lost records"), damaged::log);
            damaged.awaitReady();
            writer.awaitAcknowledged(100);

            // Of three, two are left, and the repaired one is one of them.
            KvdNode other = followers.getLast();
            other.kill();
            other.awaitEnd();
            writer.awaitAcknowledged(100);
            cluster.start(other);
            other.awaitReady();
            writer.stop();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
        }
    }

    /** A new member needs the oldest entries, which the leader reads back from its journal. */
    @Test
    @Timeout(600)
    void aLeaderThatMeetsCorruptionWhileItRunsRestartsAndIsRepaired() {
        try (var cluster = LocalCluster.startedWithStableLeader("journal-damaged-in-use", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            for (int i = 0; i < 200; i++)
                client.put(Bytes.utf8("key-" + i), Bytes.utf8("x".repeat(1_000)));
            KvdNode leader = cluster.awaitLeader();
            new BitFlipper().flipIn(leader.dataDir().resolve("journal"), "segment-.*", "key-0");
            KvdNode joining = cluster.joining("n4");
            cluster.changeMembers("member", "add", joining.member());
            leader.await(
                    REPAIRED_DEADLINE, "is mended", () -> leader.log().contains("mended: the log"));
            leader.awaitReady();
        }
    }

    /** Half way through what is written of the first segment. */
    private static void flipBytesInTheMiddle(KvdNode node) throws IOException {
        Path segment;
        try (Stream<Path> files = Files.list(node.dataDir().resolve("journal"))) {
            segment =
                    files.filter(file -> file.toString().endsWith(".journal"))
                            .sorted()
                            .findFirst()
                            .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) end--;
        for (int i = 0; i < BYTES_FLIPPED; i++) bytes[end / 2 + i] ^= 0x55;
        Files.write(segment, bytes);
    }
}
