package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumSettings;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;

/** Where new keyspaces go on real nodes, and what a user reads when they can go nowhere. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EmbeddedNodes
class PlacementIT {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private static LocalCluster cluster;
    private static KvClient client;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.of("placement", 3);
        client = LongTimeoutClient.of(cluster.endpoints());
        for (KvdNode node : cluster.nodes()) {
            cluster.start(node, "--zone", node.id().equals("n3") ? "west" : "east");
        }
        cluster.awaitNewestVersion();
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster) {
            client.close();
        }
    }

    /** Without zones, each ring would miss n3 with a chance of one in three. */
    @Test
    @Order(1)
    void eachRingHasACopyInEachZone() {
        for (int i = 0; i < 12; i++) {
            String name = "ring-" + i;
            var made =
                    client.keyspaces()
                            .createQuorum(name, KeyspaceLimits.NONE, QuorumSettings.of(2, 1, 2));
            List<String> replicas = made.keyspace().ring().orElseThrow().replicas();
            assertTrue(replicas.contains("n3"), replicas::toString);
            client.keyspaces().delete(name);
        }
    }

    @Test
    @Order(2)
    void aGroupCannotBePlacedWhileTheMembersChange() {
        KvdNode absent = cluster.joining("n4");
        absent.kill();
        absent.awaitEnd();
        cluster.changeMembers("member", "add", absent.member());
        awaitRefusal("keyspace create late --group new", "'kvctl member list' shows no change");
        cluster.changeMembers("member", "remove", "n4");
        cluster.awaitVoters(client, "n1", "n2", "n3");
        cluster.kvctl(0, "keyspace", "create", "late", "--group", "new");
    }

    @Test
    @Order(3)
    void aMemberThatStopsTransfersEachGroupThatItLeads() {
        for (int i = 0; i < 6; i++) GroupKeyspaces.create(client, "space-" + i);
        KvdNode leaver = cluster.node("n2");
        leaver.await(DEADLINE, "leads two groups", () -> groupsLedBy(leaver) >= 2);
        long before = handOversFrom(leaver);
        assertEquals(0, leaver.terminate());
        assertTrue(handOversFrom(leaver) >= before + 2);
    }

    private static long groupsLedBy(KvdNode node) {
        return client.groups().listAsync(node.clientAddress()).join().groups().stream()
                .filter(group -> group.leader().equals(node.id()))
                .count();
    }

    private static long handOversFrom(KvdNode node) {
        return cluster.nodes().stream()
                .flatMap(other -> other.log().lines())
                .filter(line -> line.contains("why=" + node.id() + " hands over"))
                .count();
    }

    @Test
    @Order(4)
    void aWriteToAGroupWithoutAMajorityIsToldTheGroup() {
        int group = client.keyspaces().describe("late").keyspace().group();
        KvdNode last = cluster.node("n1");
        cluster.node("n3").kill();
        last.await(DEADLINE, "leads nothing", () -> groupsLedBy(last) == 0);
        awaitRefusal("put k v --keyspace late", "no leader of group " + group);
    }

    /** kvctl tries again until its timeout, and then tells the last refusal. */
    private static void awaitRefusal(String command, String words) {
        String[] arguments = (command + " --timeout 1s").split(" ", -1);
        KvdNode asked = cluster.node("n1");
        asked.await(
                DEADLINE,
                "says " + words,
                () -> InProcessKvctl.kvctl(asked.clientAddress(), arguments).err().contains(words));
    }
}
