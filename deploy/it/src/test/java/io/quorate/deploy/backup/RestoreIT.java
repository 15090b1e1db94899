package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.FileTree;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Real nodes: a cluster is saved and lost, and another begins with what was saved. */
@EmbeddedNodes
class RestoreIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /** No restore jumps so far by itself. */
    private static final long FLOOR = 100_000_000_000_000L;

    @Test
    @Timeout(600)
    void aNewClusterOfThreeBeginsWithWhatWasSavedOfAnother() {
        Path backup = Distribution.freshDirectory("restore-backup").resolve("backup.qs");
        long revision;
        List<KeyValue> saved;
        try (var cluster = LocalCluster.started("restore-from", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            for (int i = 0; i < 200; i++) client.put(key(i), Bytes.utf8("first " + i));
            for (int i = 0; i < 50; i++) client.put(key(i), Bytes.utf8("second " + i));
            for (int i = 100; i < 120; i++) client.delete(key(i));
            cluster.packagedKvctl(0, "snapshot", "save", backup.toString());
            saved = contents(client);
            revision = client.get(key(0)).header().revision();
        }
        assertEquals(180, saved.size());

        try (var cluster = LocalCluster.of("restore-to", 3)) {
            KvdNode forgetful = cluster.node("n3");
            // The third member is not there, so these two wait for it in vain.
            String[] restoring = {
                "--restore-from",
                backup.toString(),
                "--revision-floor",
                "" + FLOOR,
                "--new-cluster-wait",
                "1s"
            };
            for (String id : List.of("n1", "n2")) {
                cluster.start(cluster.node(id), restoring);
            }
            for (String id : List.of("n1", "n2")) cluster.node(id).awaitReady();

            // Without the file it is in another cluster: it must not count as an empty member.
            cluster.start(forgetful);
            forgetful.awaitLive();
            String stranger = "do both nodes have the same --initial-cluster?";
            forgetful.await(DEADLINE, "is told so", () -> forgetful.log().contains(stranger));
            assertEquals(0, forgetful.terminate());
            forgetful.wipe();
            cluster.start(forgetful, restoring);
            forgetful.awaitReady();

            long restored;
            try (var client = LongTimeoutClient.of(cluster.endpoints())) {
                restored = client.get(key(0)).header().revision();
            }
            assertTrue(restored > revision + FLOOR, () -> "revision " + restored);
            for (KvdNode node : cluster.nodes()) {
                try (var client = LongTimeoutClient.of(node.clientAddress())) {
                    assertEquals(saved, contents(client), node.id());
                    assertEquals(restored, client.get(key(0)).header().revision(), node.id());
                }
            }
            try (var client = LongTimeoutClient.of(cluster.endpoints())) {
                assertEquals(
                        restored + 1, client.put(key(0), Bytes.utf8("third")).header().revision());
            }

            // The flag is for the first start, and the data is there at the next without it.
            KvdNode leader = cluster.awaitLeader();
            assertEquals(0, leader.terminate());
            refusesToRestoreAgain(cluster, leader, backup);
            cluster.start(leader);
            leader.awaitReady();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, restored + 1);
                try (var client = LongTimeoutClient.of(node.clientAddress())) {
                    assertEquals(
                            Bytes.utf8("third"), client.get(key(0)).kv().orElseThrow().value());
                }
            }
        }
    }

    private static void refusesToRestoreAgain(LocalCluster cluster, KvdNode node, Path backup) {
        List<String> flags = new ArrayList<>(node.flags(cluster.initialCluster()));
        flags.addAll(List.of("--restore-from", backup.toString()));
        FileTree before = FileTree.of(node.dataDir());
        ProgramResult again = ProgramResult.run("kvd", flags.toArray(String[]::new));
        assertEquals(1, again.exitCode(), again::toString);
        assertTrue(again.err().contains("already holds a node's data"), again::toString);
        assertEquals(before, FileTree.of(node.dataDir()), "the data directory");
    }

    private static List<KeyValue> contents(KvClient client) {
        List<KeyValue> all = new ArrayList<>();
        try (var pages = client.pages(RangeQuery.prefix(Bytes.utf8("restore/")))) {
            while (pages.hasNext()) all.addAll(pages.next().kvs());
        }
        return all;
    }

    private static Bytes key(int i) {
        return Bytes.utf8("restore/%04d".formatted(i));
    }
}
