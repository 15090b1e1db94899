package io.quorate.deploy.partition;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.RangeQuery;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A keyspace with three partitions of one copy each, while the node of partition 0 is down. */
@Timeout(600)
@EmbeddedNodes
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PartitionOutageIT {

    private static final String CREATE =
            "keyspace create split --partitions 3 --partition-depth 1 --copies 1";
    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.EMPTY);

    private static LocalCluster cluster;
    private static KvClient plain;
    private static KvClient client;
    private static KvClient impatient;
    private static KvdNode away;

    /** The keys of partition 1. */
    private static List<String> near;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("partition-outage", 3);
        cluster.awaitNewestVersion();
        kvctl(CREATE).expect(0);
        plain = LongTimeoutClient.of(cluster.endpoints());
        client = plain.keyspace("split");
        impatient = client.with(client.options().withTimeout(Duration.ofSeconds(1)));
        Partitioning partitioning = client.keyspaces().partitioning("split").orElseThrow();
        List<String> keys = IntStream.range(10, 26).mapToObj(i -> i + "/key").toList();
        keys.forEach(key -> client.put(utf8(key), utf8(key)));
        near = keys.stream().filter(key -> partitioning.of(utf8(key)) == 1).toList();
        var first = client.placement().status().group(partitioning.firstGroup()).orElseThrow();
        away = cluster.node(first.replicas().getFirst());
        away.kill();
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster) {
            plain.close();
        }
    }

    private static ProgramResult kvctl(String line) {
        return InProcessKvctl.kvctl(cluster.endpoints(), line.split(" ", -1));
    }

    @Test
    void theOtherPartitionsServeWhileOneIsDown() {
        assertThrows(KvException.class, () -> impatient.range(ALL));
        Bytes key = utf8(near.getFirst());
        // A call that needs any partition goes to one by chance.
        for (int i = 0; i < 16; i++) client.exactlyOnce().put(key, key);
        Bytes prefix = utf8(near.getFirst().replace("key", ""));
        try (var cache = client.cache(prefix, Duration.ofSeconds(5), 1 << 20)) {
            assertEquals(key, cache.get(key).kv().orElseThrow().value());
        }
        String got = kvctl("get --keyspace split " + String.join(" ", near)).expect(0).text();
        assertEquals(near.size(), got.lines().count());
        String exported = kvctl("export --keyspace split --partition 1").expect(0).text();
        assertEquals(near.size(), exported.lines().filter(it -> it.startsWith("{\"key\"")).count());
    }

    @Test
    void aListDoesNotTakeTheSizeOfASilentPartitionForKnown() {
        Eventually.holds(() -> {
            String listed = kvctl("keyspace list -o json").expect(0).text();
            assertTrue(listed.contains("\"size_unknown\":true,\"lost\":false"), listed);
        });
    }

    @Test
    void anExportOfOnePartitionDoesNotPassForTheKeyspace(@TempDir Path directory) {
        Path file = directory.resolve("one.jsonl");
        kvctl("export --keyspace split --partition 1 " + file).expect(0);

        String warning = kvctl("import --dry-run " + file).expect(0).err();

        assertTrue(warning.contains("only the partitions [1] of"), warning);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anInterruptedDeletionEndsWithoutItsClient() {
        Eventually.holds(() -> {
            assertThrows(KvException.class, () -> impatient.keyspaces().delete("split"));
            var why = assertThrows(KvException.class, () -> client.get(utf8(near.get(0))));
            assertEquals(Reason.KEYSPACE_NOT_FOUND, why.reason());
        });
        assertThrows(KvException.class, () -> impatient.range(ALL));
        assertFalse(kvctl("keyspace list").expect(0).text().contains("split"));
        ProgramResult early = kvctl(CREATE);
        assertTrue(early.err().contains("is being deleted"), early::toString);

        cluster.start(away);
        Eventually.holds(() -> assertEquals(List.of(), client.placement().status().groups()));
        kvctl(CREATE).expect(0);
        assertEquals(List.of(), client.range(ALL).kvs());
    }
}
