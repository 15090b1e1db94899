package io.quorate.deploy.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Real nodes: all groups outlive the loss of their cluster, and then of its majority. */
@EmbeddedNodes
class GroupBackupIT {
    private static final List<String> KEYSPACES = List.of("default", "orders", "users");
    private static final Bytes KEY = Bytes.utf8("key");

    @Test
    @Timeout(600)
    void everyGroupIsSavedAndRestoredAndGoesOnAtASoleSurvivor() {
        String backup =
                Distribution.freshDirectory("groups-backup").resolve("backup.qs").toString();
        try (var cluster = LocalCluster.started("groups-saved", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            GroupKeyspaces.create(client, KEYSPACES.get(1));
            GroupKeyspaces.createWithOtherEngine(client, KEYSPACES.get(2));
            for (String name : KEYSPACES) {
                client.keyspace(name).put(KEY, Bytes.utf8("saved " + name));
            }
            ProgramResult saved = cluster.kvctl(0, "snapshot", "save", "--up-to-date", backup);
            assertTrue(saved.text().contains("group 3: revision 1,"), saved::toString);
            ProgramResult checked = cluster.kvctl(0, "snapshot", "status", "-o", "json", backup);
            assertTrue(checked.text().contains("{\"group\":3,\"revision\":1,"), checked::toString);
        }
        try (var cluster = LocalCluster.of("groups-restored", 2)) {
            cluster.nodes().forEach(node -> cluster.start(node, "--restore-from", backup));
            cluster.nodes().forEach(KvdNode::awaitReady);
            replaceEverywhere(cluster.endpoints(), "saved ", "restored ");
            KvdNode.killAtOnce(cluster.nodes());
            cluster.nodes().forEach(KvdNode::awaitEnd);

            KvdNode survivor = cluster.node("n2");
            List<String> flags = new ArrayList<>(survivor.flags(cluster.initialCluster()));
            flags.add("--sole-survivor");
            ProgramResult alone = ProgramResult.run("kvd", flags.toArray(String[]::new));
            assertTrue(alone.text().contains("the only member of 3 groups"), alone::toString);
            cluster.start(survivor);
            survivor.awaitReady();
            replaceEverywhere(survivor.clientAddress(), "restored ", "alone ");

            // A new placed group must begin in the epoch that the recovery has begun.
            try (var client = LongTimeoutClient.of(survivor.clientAddress())) {
                long epoch =
                        client.keyspaces()
                                .createPlaced("placed", KeyspaceLimits.NONE, 1, "")
                                .header()
                                .epoch();
                assertEquals(
                        epoch, client.keyspace("placed").get(Bytes.utf8("k")).header().epoch());
            }
        }
    }

    @Test
    @Timeout(240)
    void aBackupOutlastsTheMoveAndTheDeletionOfItsReplicas() {
        try (var cluster = LocalCluster.started("groups-moved", 2);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            GroupKeyspaces.create(client, "deleted");
            cluster.kvctl(0, "keyspace", "create", "moved", "--group", "new", "--copies", "1");
            client.keyspace("moved").put(KEY, KEY);
            var noise = new byte[1 << 20];
            new SplittableRandom(1).nextBytes(noise);
            for (int i = 0; i < 3; i++) client.put(Bytes.utf8("k" + i), Bytes.wrap(noise));
            KvdNode from =
                    cluster.node(
                            client.placement().status().groups().getFirst().replicas().getFirst());
            Runnable moveAndDelete =
                    () -> {
                        cluster.kvctl(0, "keyspace", "delete", "deleted");
                        cluster.kvctl(0, "member", "drain", from.id());
                        Eventually.holds(() -> assertEquals(1, from.metric("quorate_groups_held")));
                    };

            ProgramResult saved =
                    InProcessKvctl.kvctl(
                                    cluster.endpoints(), moveAndDelete, "snapshot", "save", "-")
                            .expect(0);
            assertTrue(saved.err().contains("group 2: revision 0"), saved::err);
            assertTrue(saved.err().contains("group 3: revision 1"), saved::err);
            File groups = from.dataDir().resolve("groups").toFile();
            Eventually.holds(() -> assertEquals(List.of(), List.of(groups.list())));
        }
    }

    private static void replaceEverywhere(String endpoints, String before, String after) {
        try (var client = LongTimeoutClient.of(endpoints)) {
            for (String name : KEYSPACES) {
                KvClient keyspace = client.keyspace(name).exactlyOnce();
                assertEquals(
                        Bytes.utf8(before + name), keyspace.get(KEY).kv().orElseThrow().value());
                keyspace.put(KEY, Bytes.utf8(after + name));
            }
        }
    }
}
