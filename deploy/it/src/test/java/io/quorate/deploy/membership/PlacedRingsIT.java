package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.client.QuorumSettings;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** With placement, learners hold replicas of quorum keyspaces, which move while clients write. */
@Timeout(300)
@EmbeddedNodes
class PlacedRingsIT {

    private static final List<String> KEYSPACES = List.of("a", "b", "c");

    @Test
    void ringsSpreadOverAllMembersAndLeaveADrainedOne() {
        try (var cluster = LocalCluster.started("placed-rings", 5, "--initial-learners", "n4,n5");
                var client = LongTimeoutClient.of(cluster.node("n1").clientAddress())) {
            for (String name : KEYSPACES)
                client.keyspaces().createQuorum(name, KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
            Map<String, RecordingWriter> writers = new TreeMap<>();
            try {
                for (String name : KEYSPACES)
                    writers.put(
                            name,
                            new RecordingWriter(
                                    LongTimeoutClient.of(cluster.node("n1").clientAddress())
                                            .keyspace(name),
                                    1));
                writers.values().forEach(writer -> writer.awaitAcknowledged(10));
                assertEquals(List.of(), client.placement().status().rings());

                Eventually.holds(() -> cluster.kvctl(0, "placement", "voters", "3"));
                Eventually.holds(() -> {
                    cluster.kvctl(0, "keyspace", "rebalance", "--apply");
                    assertBalanced(client.placement().status());
                });
                Eventually.holds(() -> cluster.kvctl(0, "member", "drain", "n4", "--wait"));
                assertEquals(List.of(), client.placement().status().groupsOn("n4"));
                Eventually.holds(
                        () -> assertEquals(0, cluster.node("n4").metric("quorate_quorum_keys")));
                cluster.changeMembers("member", "remove", "n4");
                cluster.node("n4").kill();
                assertFalse(client.placement().status().groupsOn("n5").isEmpty());
                cluster.changeMembers("member", "remove", "n5");
                Eventually.holds(() -> assertAreOnVoters(client.placement().status()));
                cluster.node("n5").kill();
                writers.values().forEach(writer -> writer.awaitAcknowledged(10));
            } finally {
                writers.values().forEach(RecordingWriter::close);
            }
            writers.forEach((name, writer) -> assertHolds(client.keyspace(name), writer));
            Eventually.holds(() -> cluster.kvctl(0, "health"));
        }
    }

    private static void assertBalanced(Placement.Status status) {
        for (Placement.Member member : status.members())
            assertEquals(1.5, status.groupsOn(member.id()).size(), 0.5, status::toString);
        assertTrue(
                status.groupsAndRings().stream().allMatch(its -> its.move().isEmpty()),
                status::toString);
    }

    private static void assertAreOnVoters(Placement.Status status) {
        for (var ring : status.rings()) {
            assertEquals(List.of("n1", "n2", "n3"), ring.replicas());
            assertEquals(Optional.empty(), ring.move());
        }
    }

    private static void assertHolds(KvClient keyspace, RecordingWriter writer) {
        writer.acknowledged()
                .forEach((key, value) ->
                        assertEquals(
                                Optional.of(Bytes.utf8(value)),
                                keyspace.get(Bytes.utf8(key)).kv().map(KeyValue::value)));
    }
}
