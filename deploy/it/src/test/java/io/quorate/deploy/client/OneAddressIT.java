package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Keyspace;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.Partitioning;
import io.quorate.client.Pipeline;
import io.quorate.client.Placement;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * kvctl and the Java client behind a forwarded port. They reach one member, which lacks some data.
 */
@Timeout(240)
@EmbeddedNodes
class OneAddressIT {

    private static final Bytes KEY = Bytes.utf8("key");
    private static final List<String> KEYSPACES = List.of("default", "orders", "carts");

    @Test
    void everyMemberIsAskedAndEveryKeyspaceIsSaved(@TempDir Path directory) {
        String backup = directory.resolve("backup.qs").toString();
        String nowhere = "127.0.0.1:" + FreePorts.take();
        try (var cluster =
                        LocalCluster.startedWithStableLeader(
                                "one-address", 3, "--advertise-client", nowhere);
                KvClient all = LongTimeoutClient.of(cluster.endpoints())) {
            GroupKeyspaces.create(all, "orders");
            cluster.kvctl(
                    0, "keyspace", "create", "carts", "--replication", "quorum", "--copies", "1");
            for (String name : KEYSPACES) all.keyspace(name).put(KEY, Bytes.utf8(name));
            Keyspace carts = all.keyspaces().describe("carts").keyspace();
            KvdNode replica = cluster.node(carts.ring().orElseThrow().replicas().getFirst());
            String port =
                    cluster.nodes().stream()
                            .filter(node -> node != replica)
                            .findFirst()
                            .orElseThrow()
                            .clientAddress();

            String status = InProcessKvctl.kvctl(port, "status").expect(0).text();
            assertEquals(
                    3, status.lines().filter(line -> line.matches("n[123] .*")).count(), status);
            assertFalse(status.contains("down"), status);
            InProcessKvctl.kvctl(port, "snapshot", "save", "--up-to-date", backup).expect(0);

            var empty = all.inGroup(carts.group()).snapshotsOf(port).takePart();
            Throwable refusal = assertThrows(CompletionException.class, empty::join).getCause();
            assertEquals(
                    Reason.TOO_FEW_REPLICAS,
                    assertInstanceOf(NotDoneException.class, refusal).reason());

            replica.kill();
            status = InProcessKvctl.kvctl(port, "status").expect(0).text();
            assertTrue(
                    status.lines().anyMatch(line -> line.matches(replica.id() + " +down .*")),
                    status);
        }
        try (var restored = LocalCluster.of("one-address-restored", 1)) {
            restored.start(restored.node("n1"), "--restore-from", backup);
            restored.node("n1").awaitReady();
            try (KvClient client = LongTimeoutClient.of(restored.endpoints())) {
                for (String name : KEYSPACES) {
                    assertEquals(
                            Bytes.utf8(name),
                            client.keyspace(name).get(KEY).kv().orElseThrow().value());
                }
            }
        }
    }

    @Test
    void aClientWhoseCallsAreForwardedFindsPartitionsWhileOneIsDown() {
        String nowhere = "127.0.0.1:" + FreePorts.take();
        try (var cluster =
                        LocalCluster.startedWithStableLeader(
                                "one-address-partitions", 3, "--advertise-client", nowhere);
                KvClient all = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace", "create", "split", "--partitions", "3", "--copies", "1");
            Partitioning partitioning = all.keyspaces().partitioning("split").orElseThrow();
            List<KvdNode> followers = new ArrayList<>(cluster.nodes());
            followers.remove(cluster.awaitLeader());
            String port = followers.getFirst().clientAddress();
            Placement.Group own =
                    all.placement().status().groupsOn(followers.getFirst().id()).getFirst();
            Bytes key =
                    IntStream.iterate(0, i -> i + 1)
                            .mapToObj(i -> Bytes.utf8("key" + i))
                            .filter(its ->
                                    partitioning.firstGroup() + partitioning.of(its)
                                            == own.number())
                            .findFirst()
                            .orElseThrow();
            assertFinds(port, partitioning, key);
            followers.getLast().kill();
            assertFinds(port, partitioning, key);
        }
    }

    private static void assertFinds(String port, Partitioning partitioning, Bytes key) {
        try (KvClient client = LongTimeoutClient.of(port)) {
            // From this write on, the client has its calls forwarded, and so the lookup of a route.
            client.put(KEY, KEY);
            assertEquals(
                    Optional.of(partitioning.count()),
                    client.keyspaces().partitioning("split").map(Partitioning::count));
            try (Pipeline pipeline = client.keyspace("split").pipeline()) {
                pipeline.put(key, key).join();
            }
            client.keyspace("split").exactlyOnce().put(key, key);
        }
    }
}
