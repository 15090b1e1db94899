package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.client.RangeQuery;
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
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Placed groups lose the majority of their replicas, or all of them, and the cluster goes on. */
@Timeout(300)
@EmbeddedNodes
class LostReplicasIT {

    @TempDir private Path folder;

    /** Creates a keyspace with one key, and waits until every replica has that. */
    private static void create(LocalCluster cluster, KvClient client, String name, int copies) {
        client.keyspaces().createPlaced(name, KeyspaceLimits.NONE, copies, "");
        client.exactlyOnce().keyspace(name).put(Bytes.utf8("key"), Bytes.utf8(name));
        for (KvdNode node : cluster.nodes()) assertHolds(node, name);
        Placement.Group group =
                client.placement().status().groups().stream()
                        .filter(its -> its.keyspace().equals(name))
                        .findAny()
                        .orElseThrow();
        Stream.concat(group.replicas().stream(), group.learners().stream())
                .forEach(id -> awaitOwnCopy(cluster.node(id), name));
    }

    /** A member that has not opened its replica yet answers with the copy of another. */
    private static void awaitOwnCopy(KvdNode node, String name) {
        Eventually.holds(() -> {
            try (var one = LongTimeoutClient.of(node.clientAddress(), Consistency.EVENTUAL)) {
                var found = one.keyspace(name).get(Bytes.utf8("key"));
                assertEquals(node.id(), found.header().node());
                assertTrue(found.kv().isPresent());
            }
        });
    }

    private static void assertHolds(KvdNode node, String name) {
        Eventually.holds(() ->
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

    private static void assertLost(ProgramResult result, String name) {
        assertTrue(
                result.expect(3).toString().contains("kvctl keyspace recover " + name),
                result::toString);
    }

    private static Keyspace listed(KvClient client, String name) {
        return client.keyspaces().list().keyspaces().stream()
                .filter(its -> its.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aGroupWhoseOnlyMemberIsRemovedIsLostUntilItBeginsAgain() {
        try (var cluster = LocalCluster.started("removed", 3);
                var client = LongTimeoutClient.of(cluster.node("n1").clientAddress())) {
            KvdNode asked = cluster.node("n1");
            client.placement().pause();
            cluster.kvctl(0, "keyspace", "create", "users", "--partitions", "3", "--copies", "1");
            for (String name : List.of("again", "gone")) {
                create(cluster, client, name, 1);
                Placement.Group made = client.placement().status().groups().getLast();
                moveTo(cluster, made, made.replicas().getFirst(), "n3");
            }
            for (int i = 0; i < 30; i++)
                client.exactlyOnce().keyspace("users").put(Bytes.utf8("k" + i), Bytes.EMPTY);
            String session = " --session " + folder.resolve("session");
            kvctl(asked, "put key new --keyspace again" + session).expect(0);
            long revision = client.keyspaces().describe("again").header().revision();

            cluster.node("n3").kill();
            Eventually.holds(() ->
                    assertTrue(
                            kvctl(asked, "group describe again")
                                    .expect(3)
                                    .toString()
                                    .contains("no replica of group")));
            Eventually.hasKnownOutcome(() -> kvctl(asked, "member remove n3 --force --wait"));
            for (String name : List.of("users", "again", "gone")) {
                Eventually.holds(() ->
                        assertLost(kvctl(asked, "range --prefix k --keyspace " + name), name));
                assertEquals(Keyspace.Condition.LOST, listed(client, name).condition());
            }
            assertLost(kvctl(asked, "get key --consistency eventual --keyspace again"), "again");
            assertLost(kvctl(asked, "group describe again"), "again");
            assertLost(kvctl(asked, "export --keyspace users"), "users");
            kvctl(asked, "snapshot save " + folder.resolve("backup")).expect(3);
            Eventually.holds(() -> {
                String health = kvctl(asked, "health").expect(1).text();
                assertTrue(health.contains("(gone) is lost"), health);
            });
            kvctl(asked, "member add --learner n4=127.0.0.1:1 --dry-run").expect(0);
            assertTrue(
                    kvctl(asked, "keyspace delete gone")
                            .expect(0)
                            .text()
                            .contains("unknown number"));

            for (String name : List.of("users", "again")) {
                kvctl(asked, "keyspace recover " + name).expect(1);
                kvctl(asked, "keyspace recover " + name + " --accept-data-loss").expect(0);
            }
            // These reads wait for the first leaders of the groups that have begun again.
            int left = client.keyspace("users").range(RangeQuery.prefix(Bytes.EMPTY)).kvs().size();
            assertTrue(left > 0 && left < 30, () -> left + " keys are left");
            assertEquals(left, client.keyspaces().describe("users").keyspace().keys());
            assertTrue(client.keyspaces().describe("again").header().revision() > revision);
            kvctl(asked, "get key --keyspace again").expect(1);
            assertTrue(
                    kvctl(asked, "get key --keyspace again" + session)
                            .toString()
                            .contains("was lost"));
            assertTrue(
                    kvctl(asked, "watch key --keyspace again --from " + revision)
                            .toString()
                            .contains("compacted"));
            Eventually.holds(() ->
                    InProcessKvctl.kvctl(
                                    asked.clientAddress(),
                                    "txn",
                                    "in again: put k 1; in users: put k 1")
                            .expect(0));
            kvctl(asked, "snapshot save --up-to-date " + folder.resolve("backup")).expect(0);
            Eventually.holds(() -> kvctl(asked, "health --all").expect(0));
        }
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
            Eventually.holds(() -> {
                String all = kvctl(cluster.node("n5"), "keyspace list -o json").expect(0).text();
                assertTrue(
                        all.matches("(?s).*\"name\":\"ring\"[^\n]*\"size_unknown\":true.*"), all);
            });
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
            Eventually.holds(() -> {
                ProgramResult plan = kvctl(asked, "placement recover n1 n2 --dry-run").expect(0);
                assertTrue(plan.text().contains("and are lost: single"), plan::toString);
                assertTrue(plan.text().contains("default, ring\n"), plan::toString);
            });
            ProgramResult done = kvctl(asked, "placement recover n1 n2").expect(0);

            assertTrue(
                    done.text().endsWith("the members n3, n4, n5; all others are removed\n"),
                    done::toString);
            Eventually.holds(() -> assertLost(kvctl(asked, "get key --keyspace single"), "single"));
            Eventually.holds(() -> {
                String recorded = kvctl(asked, "standby losses").expect(0).text();
                assertTrue(recorded.matches("(?s).*\n1 +single +- +all keys\n.*"), recorded);
            });
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete single"));
            assertHolds(asked, "own");
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete own"));
            client.placement().resume();
            Eventually.holds(() -> {
                for (Placement.Group group : client.placement().status().groups())
                    assertEquals(List.of("n3", "n4", "n5"), group.replicas(), group::toString);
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
            ProgramResult done = kvctl(asked, recover + " --force").expect(0);
            assertTrue(
                    done.text().contains("in gone, which the promotion of site west could keep"),
                    done::toString);
            Eventually.hasKnownOutcome(() -> kvctl(asked, "keyspace delete gone"));
        }
    }
}
