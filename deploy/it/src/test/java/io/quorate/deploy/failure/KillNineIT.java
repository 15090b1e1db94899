package io.quorate.deploy.failure;

import io.quorate.client.Consistency;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real processes, SIGKILL, and the question whether an acknowledged write can be lost. */
@Tag("smoke")
class KillNineIT {

    private static final int LEADER_KILLS = 5;

    @Test
    @Timeout(300)
    void everyAcknowledgedWriteOutlivesFiveKillsOfTheLeaderAndThenOneOfAllNodes() {
        try (var cluster = LocalCluster.started("kill-nine", 3);
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(300);
            for (int kill = 1; kill <= LEADER_KILLS; kill++) {
                KvdNode leader = cluster.awaitLeader();
                leader.kill();
                leader.awaitEnd();
                writer.awaitAcknowledged(100); // the two others go on
                cluster.start(leader);
                leader.awaitReady();
                writer.awaitAcknowledged(100);
            }
            KvdNode.killAtOnce(cluster.nodes());
            cluster.nodes().forEach(KvdNode::awaitEnd);
            cluster.startAll();
            writer.awaitAcknowledged(100);
            writer.stop();

            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            }
        }
    }
}
