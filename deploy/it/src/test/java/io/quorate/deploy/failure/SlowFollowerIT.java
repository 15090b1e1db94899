package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Consistency;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LargeValues;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

/** Real nodes, and a member that comes back when the others' journals do not reach back to it. */
@EmbeddedNodes
class SlowFollowerIT {

    private static final String INSTALLS = "quorate_snapshot_install_duration_seconds_count";
    private static final Duration INSTALL_DEADLINE = Duration.ofSeconds(120);

    /** Several times what stores gather in memory and journals keep, by the flags below. */
    private static final int WRITTEN_MIB = 64;

    @Test
    @Timeout(600)
    void aFollowerThatTheJournalsLeftBehindIsFilledByASnapshotWhileWritesGoOn() {
        try (var cluster =
                        LocalCluster.started(
                                "slow-follower",
                                3,
                                "--journal-tail",
                                "1MiB",
                                "--store-memtable-size",
                                "4MiB",
                                "--snapshot-rate",
                                "16MiB");
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(200);
            KvdNode leader = cluster.awaitLeader();
            KvdNode late =
                    cluster.nodes().stream().filter(node -> node != leader).findFirst().get();
            late.kill();
            late.awaitEnd();
            LargeValues.write(cluster.endpoints(), "large/", WRITTEN_MIB);
            writer.awaitAcknowledged(200);
            writer.takeP99();
            writer.awaitAcknowledged(200);
            Duration before = writer.takeP99();

            // A stop in the middle of the transfer is a stop like any other.
            cluster.start(late);
            late.await(
                    INSTALL_DEADLINE,
                    "receives a snapshot",
                    () -> late.log().contains("snapshot comes from"));
            assertEquals(0, leader.terminate(), leader::log);
            assertEquals(0, late.terminate(), late::log);
            cluster.start(leader);
            writer.awaitAcknowledged(200);
            writer.takeP99();
            boolean wasInstalled = late.log().contains("snapshot installed from");
            cluster.start(late);
            late.await(
                    INSTALL_DEADLINE,
                    "has installed a snapshot",
                    () -> wasInstalled || late.metric(INSTALLS) >= 1);
            Duration during = writer.takeP99();
            System.out.printf(
                    "p99 of a write: %d ms before, %d ms while a snapshot was sent and installed%n",
                    before.toMillis(), during.toMillis());

            // What it holds is its own, and what it was told since: it votes, and restarts.
            late.awaitReady();
            writer.awaitAcknowledged(200);
            late.kill();
            late.awaitEnd();
            cluster.start(late);
            late.awaitReady();
            KvdNode other =
                    cluster.nodes().stream()
                            .filter(node -> node != late && !node.leads())
                            .findFirst()
                            .get();
            other.kill();
            other.awaitEnd();
            writer.awaitAcknowledged(200);
            cluster.start(other);
            writer.stop();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
        }
    }
}
