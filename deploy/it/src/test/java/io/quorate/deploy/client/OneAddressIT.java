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
import java.util.List;
import java.util.concurrent.CompletionException;

/** kvctl behind a forwarded port: it reaches one member, which holds no copy of a ring. */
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
}
