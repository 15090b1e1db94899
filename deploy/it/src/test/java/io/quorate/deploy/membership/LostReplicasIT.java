package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TwoSites;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.stream.Stream;

/** Placed groups lose the majority of their replicas, or all of them, and the cluster goes on. */
@Timeout(300)
@EmbeddedNodes
class LostReplicasIT {

    /** Creates a keyspace with one key, and waits until every replica has that. */
    private static void create(LocalCluster cluster, KvClient client, String name, int copies) {
        client.keyspaces().createPlaced(name, KeyspaceLimits.NONE, copies, "");
        client.exactlyOnce().keyspace(name).put(Bytes.utf8("key"), Bytes.utf8(name));
        for (KvdNode node : cluster.nodes()) assertHolds(node, name);
    }

    private static void assertHolds(KvdNode node, String name) {
        Eventually.holds(
                () ->
                        assertEquals(
                                name + "\n",
                                InProcessKvctl.kvctl(
                                                node.clientAddress(),
                                                "get",
                                                "key",
                                                "--keyspace",
                                                name,
                                                "--consistency",
                                                "eventual")
                                        .expect(0)
                                        .text()));
    }

    private static ProgramResult kvctl(KvdNode node, String words) {
        return InProcessKvctl.kvctl(node.clientAddress(), words.split(" ", -1));
    }

    private static void moveTo(
            LocalCluster cluster, Placement.Group group, String from, String to) {
        if (!from.equals(to))
            Eventually.holds(
                    () -> cluster.kvctl(0, "group", "move", group.keyspace(), from, to, "--wait"));
    }

    @Test
    void theMembersThatAreLeftRecoverWhatTheyHold() {
        try (var cluster = LocalCluster.started("recover", 5, "--initial-learners", "n4,n5");
                var client = LongTimeoutClient.of(cluster.node("n5").clientAddress())) {
            for (String name : List.of("a", "b", "c")) create(cluster, client, name, 3);
            client.placement().pause();
            create(cluster, client, "own", 1);
            Placement.Group own = client.placement().status().groups().getLast();
            moveTo(cluster, own, own.replicas().getFirst(), "n5");
            cluster.kvctl(
                    0,
                    "keyspace",
                    "create",
                    "ring",
                    "--replication",
                    "quorum",
                    "--replicas",
                    "n1,n2,n4");
            create(cluster, client, "single", 1);
            Placement.Group single = client.placement().status().groups().getLast();
            moveTo(cluster, single, single.replicas().getFirst(), "n1");
            KvdNode asked = cluster.node("n5");
            Eventually.refused("every group has a leader", () -> kvctl(asked, "placement recover"));

            for (String lost : List.of("n1", "n2")) cluster.node(lost).kill();
            Eventually.refused(
                    "n3 still answers", () -> kvctl(asked, "placement recover n1 n2 n3"));
            Eventually.refused("name the members", () -> kvctl(asked, "placement recover"));
            Eventually.refused("n9 is not a member", () -> kvctl(asked, "placement recover n9"));
            Eventually.holds(
                    () -> {
                        ProgramResult plan =
                                kvctl(asked, "placement recover n1 n2 --dry-run").expect(0);
                        assertTrue(plan.text().contains("and are lost: single"), plan::toString);
                        assertTrue(plan.text().contains("default, ring\n"), plan::toString);
                    });
            ProgramResult done = kvctl(asked, "placement recover n1 n2").expect(0);

            assertTrue(
                    done.text().endsWith("the members n3, n4, n5; all others are removed\n"),
                    done::toString);
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete single"));
            assertHolds(asked, "own");
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete own"));
            client.placement().resume();
            Eventually.holds(
                    () -> {
                        for (Placement.Group group : client.placement().status().groups())
                            assertEquals(
                                    List.of("n3", "n4", "n5"), group.replicas(), group::toString);
                    });
            for (String name : List.of("a", "b", "c")) {
                for (String id : List.of("n3", "n4", "n5")) assertHolds(cluster.node(id), name);
                client.exactlyOnce().keyspace(name).delete(Bytes.utf8("key"));
            }
            Eventually.holds(() -> kvctl(asked, "health").expect(0));
        }
    }

    @Test
    void aPromotionThatWouldLoseAGroupNeedsForce() {
        List<NodeEnvironment> three =
                Stream.generate(NodeEnvironment::onLoopback).limit(3).toList();
        try (var sites = new TwoSites("forced", List.of(NodeEnvironment.onLoopback()));
                var client = LongTimeoutClient.of(sites.cluster().endpoints())) {
            sites.addStandbys(three);
            for (String name : List.of("gone", "kept")) create(sites.cluster(), client, name, 1);
            List<Placement.Group> groups = client.placement().status().groups();
            KvdNode down = sites.cluster().node(groups.getFirst().learners().getFirst());
            KvdNode asked = sites.cluster().node(groups.getLast().learners().getFirst());
            TwoSites.awaitLag(asked, "west", 3);

            sites.east().getFirst().kill();
            down.kill();
            Eventually.refused("is in a standby site", () -> kvctl(asked, "placement recover n1"));
            assertHolds(asked, "kept");
            Eventually.refused(
                    "replicas of gone: start their members, or use --force",
                    () -> kvctl(asked, "standby promote west"));
            ProgramResult done = kvctl(asked, "standby promote west --force").expect(0);

            assertTrue(done.text().contains("and are lost: gone"), done::toString);
            assertEquals("kept\n", kvctl(asked, "get key --keyspace kept").expect(0).text());
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete gone"));
        }
    }

    @Test
    void aRecoveryThatWouldLoseWhatTheStandbyHasNeedsForce() {
        try (var sites =
                        new TwoSites(
                                "forced-recovery",
                                List.of(
                                        NodeEnvironment.onLoopback(),
                                        NodeEnvironment.onLoopback()));
                var client = LongTimeoutClient.of(sites.cluster().endpoints())) {
            sites.addStandbys(List.of(NodeEnvironment.onLoopback()));
            create(sites.cluster(), client, "gone", 1);
            String lost = client.placement().status().groups().getFirst().replicas().getFirst();
            KvdNode asked = sites.cluster().node(lost.equals("n1") ? "n2" : "n1");
            sites.cluster().node(lost).kill();
            String recover = "placement recover " + lost;

            Eventually.refused(
                    "only a standby site has replicas of gone", () -> kvctl(asked, recover));
            kvctl(asked, recover + " --force").expect(0);
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete gone"));
        }
    }
}
