package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.stream.Collectors.joining;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The largest cluster of real nodes that a test runs. docs/users/limits.md states its size. */
@Timeout(1_800)
@EmbeddedNodes
class LargeClusterIT {

    private static final int MEMBERS = 16;
    private static final int VOTERS = 5;
    private static final int KEYSPACES = 4;
    private static final int PARTITIONS = 50;
    private static final int COPIES = 3;
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

    @Test
    void sixteenMembersWithTwoHundredGroupsOutlastAKillAndADrain() {
        String learners =
                IntStream.rangeClosed(VOTERS + 1, MEMBERS)
                        .mapToObj(number -> "n" + number)
                        .collect(joining(","));
        Map<String, RecordingWriter> writers = new TreeMap<>();
        try (var cluster =
                        LocalCluster.startedWithStableLeader(
                                "large",
                                MEMBERS,
                                "--initial-learners",
                                learners,
                                "--repair-after",
                                "30s");
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            try {
                for (int i = 0; i < KEYSPACES; i++) {
                    String name = "k" + i;
                    cluster.kvctl(
                            0,
                            "keyspace",
                            "create",
                            name,
                            "--partitions=" + PARTITIONS,
                            "--timeout=5m");
                    var writing = LongTimeoutClient.of(cluster.endpoints()).keyspace(name);
                    writers.put(name, new RecordingWriter(writing, 4, WRITE_PAUSE));
                }
                writeToAll(writers);

                cluster.node("n1").kill();
                awaitReplicasAwayFrom("n1", cluster, client);
                writeToAll(writers);
                cluster.startAll();

                cluster.changeMembers("member", "drain", "n16");
                awaitReplicasAwayFrom("n16", cluster, client);
                writeToAll(writers);
            } finally {
                writers.values().forEach(RecordingWriter::close);
            }
            DataAssertions.assertHolds(writers, cluster.node("n2"));
            Eventually.holds(() -> cluster.kvctl(0, "health", "--timeout=1m"));
            Eventually.holds(() -> cluster.kvctl(0, "digest", "--timeout=1m"));
        }
    }

    /** So many keys reach nearly every partition. */
    private static void writeToAll(Map<String, RecordingWriter> writers) {
        writers.values().forEach(writer -> writer.awaitAcknowledged(4 * PARTITIONS));
    }

    /** Waits until each group has all its copies, and none of them is on this member. */
    private static void awaitReplicasAwayFrom(String id, LocalCluster cluster, KvClient client) {
        cluster.node("n2")
                .await(
                        DEADLINE,
                        "has moved all replicas away from " + id,
                        () ->
                                client.placement().status().groups().stream()
                                        .allMatch(group -> isCompleteWithout(id, group)));
        assertEquals(KEYSPACES * PARTITIONS, client.placement().status().groups().size());
    }

    private static boolean isCompleteWithout(String id, Placement.Group group) {
        return group.replicas().size() == COPIES && !group.replicas().contains(id);
    }
}
