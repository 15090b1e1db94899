package io.quorate.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.core.command.ClusterVersion;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.ReleasedKvctl;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A cluster of a release with groups has one keyspace of each kind. It is upgraded member by member
 * under load, and one member goes back on the way. No acknowledged write or delete may be lost.
 */
class GroupUpgradeIT {

    private static final Map<String, String> CREATED =
            Map.of(
                    "ledger", "--group new --engine raft",
                    "votes", "--group new --engine paxos",
                    "carts", "--replication quorum",
                    "prefs", "--replication quorum --conflict lww");

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final Bytes DELETED = Bytes.utf8("deleted");

    private final Map<String, RecordingWriter> writers = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({
        ReleasedDistribution.SECOND + ", " + ClusterVersion.WITH_GROUPS,
        ReleasedDistribution.THIRD + ", " + ClusterVersion.WITH_SITES,
        ReleasedDistribution.FOURTH + ", " + ClusterVersion.WITH_PLACEMENT
    })
    @Timeout(900)
    void nothingIsLostInAnyKindOfKeyspace(String release, int itsVersion) throws IOException {
        Path old = ReleasedDistribution.home(release);
        try (var cluster = LocalCluster.of("group-upgrade-" + release, 3);
                var client = LongTimeoutClient.of(cluster.endpoints());
                var batching = batching(cluster, client)) {
            for (KvdNode node : cluster.nodes()) node.install(old);
            cluster.startAll();
            awaitVersion(cluster, client, itsVersion);
            try {
                CREATED.forEach((name, options) ->
                        create(cluster, name.equals("prefs") ? batching : client, name, options));
                if (itsVersion >= ClusterVersion.WITH_PLACEMENT) {
                    create(cluster, client, "placed", "--group new --copies 3");
                    create(cluster, client, "people", "--partitions 2");
                }
                writers.put("default", new RecordingWriter(client.keyspace("default"), 1));
                restart(cluster, client, "n1", Distribution.home());
                restart(cluster, client, "n2", Distribution.home());
                restart(cluster, client, "n1", old);
                restart(cluster, client, "n1", Distribution.home());
                awaitVersion(cluster, client, itsVersion);
                restart(cluster, client, "n3", Distribution.home());
                awaitVersion(cluster, client, ClusterVersion.NEWEST);
                writers.values().forEach(writer -> writer.awaitAcknowledged(20));
            } finally {
                writers.values().forEach(RecordingWriter::close);
            }
            writers.forEach((name, writer) -> assertHolds(client.keyspace(name), name, writer));
            Function<String, ProgramResult> put = oldPut(release, cluster.endpoints());
            for (String name : writers.keySet()) {
                put.apply(name).expect(0);
                assertEquals("kvctl\n", cluster.kvctl(0, "get", "--keyspace", name, "old").text());
            }
        }
    }

    /** A put into a keyspace by a release's kvctl. Only the second release needs a process. */
    private static Function<String, ProgramResult> oldPut(String release, String endpoints)
            throws IOException {
        if (!release.equals(ReleasedDistribution.SECOND)) {
            var kvctl = new ReleasedKvctl(release);
            return name -> kvctl.run(endpoints, name, "put", "old", "kvctl");
        }
        String kvctl = Distribution.program(ReleasedDistribution.home(release), "kvctl").toString();
        var variables = Map.of("KVCTL_ENDPOINTS", endpoints, "KVCTL_TIMEOUT", "60s");
        return name ->
                ProgramResult.run(
                        kvctl, variables, new byte[0], "put", "--keyspace", name, "old", "kvctl");
    }

    /** The rings of the second release take no batches, so this client has to find that out. */
    private static KvClient batching(LocalCluster cluster, KvClient like) {
        return KvClient.builder()
                .endpoints(List.of(cluster.endpoints().split(",", -1)))
                .options(like.options())
                .batching(Batching.ALWAYS)
                .build();
    }

    private void create(LocalCluster cluster, KvClient client, String name, String options) {
        cluster.kvctl(0, ("keyspace create " + name + " " + options).split(" ", -1));
        writers.put(name, new RecordingWriter(client.keyspace(name), 1));
    }

    /** A key is deleted while the member is away, so that two releases have to agree on it. */
    private void restart(LocalCluster cluster, KvClient client, String id, Path distribution) {
        KvdNode node = cluster.node(id);
        for (String name : writers.keySet()) client.keyspace(name).put(DELETED, Bytes.utf8(id));
        assertEquals(0, node.terminate(), id);
        writers.values().forEach(writer -> writer.awaitAcknowledged(10));
        for (String name : writers.keySet()) client.keyspace(name).delete(DELETED);
        node.install(distribution);
        cluster.start(node);
        node.awaitReady();
        writers.values().forEach(writer -> writer.awaitAcknowledged(10));
        for (String name : writers.keySet()) {
            assertTrue(client.keyspace(name).get(DELETED).kv().isEmpty(), name);
        }
    }

    private static void awaitVersion(LocalCluster cluster, KvClient client, int version) {
        for (KvdNode node : cluster.nodes()) {
            node.await(
                    DEADLINE,
                    "has cluster version " + version,
                    () ->
                            client.statusAsync(node.clientAddress()).join().clusterVersion()
                                    == version);
        }
    }

    private static void assertHolds(KvClient keyspace, String name, RecordingWriter writer) {
        Map<String, String> held = new TreeMap<>();
        for (var kv : keyspace.range(RangeQuery.prefix(Bytes.EMPTY)).kvs()) {
            held.put(
                    new String(kv.key().toArray(), UTF_8), new String(kv.value().toArray(), UTF_8));
        }
        held.keySet().removeAll(writer.unknown());
        assertEquals(writer.acknowledged(), held, name);
    }
}
