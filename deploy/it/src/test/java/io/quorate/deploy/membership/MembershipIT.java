package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Real nodes whose members and leaders change while clients write. */
@EmbeddedNodes
class MembershipIT {

    private static final Duration CHANGE_DEADLINE = Duration.ofSeconds(120);

    @Test
    @Timeout(600)
    void everyAcknowledgedWriteOutlivesMembersThatComeAndGoAndLeadersThatTransfer() {
        try (var cluster = LocalCluster.startedWithStableLeader("membership", 3);
                var writer = new RecordingWriter(cluster.endpoints());
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            writer.awaitAcknowledged(100);

            KvdNode n4 = cluster.joining("n4");
            KvdNode n5 = cluster.joining("n5");
            var added = new TreeMap<String, String>();
            added.put("n4", n4.peerAddress());
            added.put("n5", n5.peerAddress());
            client.cluster().addVoters(added).join();
            cluster.awaitVoters(client, "n1", "n2", "n3", "n4", "n5");
            n4.awaitReady();
            n5.awaitReady();
            writer.awaitAcknowledged(100);

            KvdNode transferee = cluster.awaitLeader() == n4 ? n5 : n4;
            assertEquals(
                    transferee.id(),
                    client.cluster().transferLeadership(transferee.id()).join().leader());
            writer.awaitAcknowledged(100);

            KvdNode removed = cluster.awaitLeader();
            client.cluster().remove(List.of(removed.id())).join();
            var left = new TreeSet<>(List.of("n1", "n2", "n3", "n4", "n5"));
            left.remove(removed.id());
            cluster.awaitVoters(client, left.toArray(String[]::new));
            writer.awaitAcknowledged(100);
            assertEquals(0, removed.terminate());

            KvdNode stopped = cluster.awaitLeader();
            assertEquals(0, stopped.terminate());
            assertTrue(stopped.log().contains("transferred leadership to"), stopped.log());
            writer.awaitAcknowledged(100);
            writer.stop();

            for (KvdNode node : cluster.nodes()) {
                if (node.isAlive())
                    DataAssertions.assertHolds(writer, node, Consistency.LINEARIZABLE);
            }
        }
    }

    /** The replaced one was well, and led: the others do not wait for it, nor it for them. */
    @Test
    @Timeout(600)
    void aLeaderIsReplacedByANewMemberWhileClientsWrite() {
        try (var cluster = LocalCluster.startedWithStableLeader("replaced-member", 3);
                var writer = new RecordingWriter(cluster.endpoints());
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            writer.awaitAcknowledged(100);
            KvdNode replaced = cluster.awaitLeader();
            KvdNode n4 = cluster.joining("n4");
            client.cluster().replace(replaced.id(), n4.id(), n4.peerAddress()).join();
            var left = new TreeSet<>(List.of("n1", "n2", "n3", "n4"));
            left.remove(replaced.id());
            cluster.awaitVoters(client, left.toArray(String[]::new));
            n4.awaitReady();
            writer.awaitAcknowledged(100);
            assertEquals(0, replaced.terminate());

            // One of the three may go now, so the new one is one of them.
            KvdNode other = cluster.node(left.first());
            other.kill();
            other.awaitEnd();
            writer.awaitAcknowledged(100);
            cluster.start(other);
            other.awaitReady();
            writer.stop();

            for (String id : left) {
                DataAssertions.awaitRevision(cluster.node(id), writer.highestRevision());
                DataAssertions.assertHolds(writer, cluster.node(id), Consistency.EVENTUAL);
            }
        }
    }

    /** An id that was removed stays away, under its old data and under none. */
    @Test
    @Timeout(600)
    void aRemovedNodeDoesNotComeBack() {
        try (var cluster = LocalCluster.startedWithStableLeader("removed-member", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            client.put(Bytes.utf8("a"), Bytes.utf8("1"));
            KvdNode gone = cluster.awaitLeader();
            assertEquals(0, gone.terminate());
            client.cluster().remove(List.of(gone.id())).join();
            cluster.start(gone);
            gone.awaitLive();
            gone.await(CHANGE_DEADLINE, "is told", () -> gone.log().contains("was removed from"));
            assertFalse(gone.isReady());
            var again = Map.of(gone.id(), gone.peerAddress());
            String refusal =
                    client.cluster().addVoters(again).handle((_, why) -> why.toString()).join();
            assertTrue(refusal.contains("no id can be used again"), refusal);
            client.put(Bytes.utf8("a"), Bytes.utf8("2"));
        }
    }
}
