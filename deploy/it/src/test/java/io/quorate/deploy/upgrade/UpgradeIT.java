package io.quorate.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.MultiTxn;
import io.quorate.client.NotDoneException;
import io.quorate.client.Txn;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.SteadyClients;
import io.quorate.deploy.harness.SteadyClients.Pace;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A cluster of the first release is upgraded node by node, and one of them goes back on the way,
 * while applications write and read. No call may fail, the members' states stay alike though two
 * releases apply the same log, and the cluster's version rises only when the last old node is gone.
 */
class UpgradeIT {

    private static final int STOPPED_WELL = 0;
    private static final int CANNOT_START = 1;
    private static final int FIRST_VERSION = 1;
    private static final int NEXT_VERSION = LocalCluster.NEWEST_VERSION;
    private static final Duration RAISED_DEADLINE = Duration.ofSeconds(60);
    private static final Bytes LARGE_KEY = Bytes.utf8("large");

    /** The values of {@link #LARGE_KEY} by revision. They span both layouts of the store. */
    private final Map<Long, Bytes> largeValues = new TreeMap<>();

    @Test
    @Timeout(900)
    void nothingIsLostFromTheFirstReleaseToThisOneAndAMemberMayGoBackUntilAllAreUpgraded() {
        Path first = ReleasedDistribution.home(ReleasedDistribution.FIRST);
        try (var cluster = LocalCluster.of("upgrade", 3, "--engine", "raft")) {
            for (KvdNode node : cluster.nodes()) node.install(first);
            cluster.stabilizeLeader();
            cluster.startAll();
            String kept = writeOfEachKind(cluster);
            List<String> endpoints = List.of(cluster.endpoints().split(",", -1));
            try (var clients = new SteadyClients(endpoints, LongTimeoutClient::of, Pace.SLOW);
                    var client = LongTimeoutClient.of(cluster.endpoints())) {
                clients.awaitWarmUp();
                putLargeValues(client);
                KvdNode n1 = cluster.node("n1");
                KvdNode n2 = cluster.node("n2");
                KvdNode n3 = cluster.node("n3");
                restart(cluster, n1, Distribution.home());
                restart(cluster, n2, Distribution.home());
                cluster.makeLeader(n1);
                doWhatLaterVersionsDoAnotherWay(cluster, client, n1);
                putLargeValues(client);
                assertAlike(cluster);
                restart(cluster, n2, first);
                restart(cluster, n2, Distribution.home());
                assertEquals(FIRST_VERSION, version(client, n1));
                assertEquals(
                        Reason.UNSUPPORTED,
                        assertThrows(NotDoneException.class, () -> createGroup(client)).reason());
                Txn put = Txn.when().then(Txn.put(Bytes.utf8("early"), Bytes.utf8("v")));
                MultiTxn early = MultiTxn.in("default", put).and("orders", put);
                assertEquals(
                        Reason.UNSUPPORTED,
                        assertThrows(NotDoneException.class, () -> client.txn(early)).reason());
                restart(cluster, n3, Distribution.home());
                for (KvdNode node : cluster.nodes()) {
                    node.await(
                            RAISED_DEADLINE,
                            "has come to version " + NEXT_VERSION,
                            () -> version(client, node) == NEXT_VERSION);
                }
                putLargeValues(client);
                assertAlike(cluster);
                assertCannotDowngrade(cluster, n3, first);
                putLargeValues(client);
                assertAlike(cluster);
                for (KvdNode node : cluster.nodes()) assertHasLargeValues(node);
                GroupKeyspaces.create(client, "apart").put(Bytes.utf8("k"), Bytes.utf8("v"));
                clients.stop();
                assertEquals(List.of(), clients.failures(), clients.failed() + " calls failed");
                assertTrue(clients.reads() > 0);
                assertEquals(kept, ofEachKind(cluster));
                addLearnerAtIpv6(cluster, 0);
                for (KvdNode node : cluster.nodes()) {
                    DataAssertions.awaitRevision(node, clients.highestRevision());
                    DataAssertions.assertHolds(
                            SteadyClients.PREFIX,
                            clients.acknowledged(),
                            Set.of(),
                            node,
                            Consistency.EVENTUAL);
                }
            }
        }
    }

    private void putLargeValues(KvClient client) {
        for (int i = 0; i < 5; i++) {
            Bytes value = Bytes.utf8("%04d".formatted(largeValues.size()).repeat(5 << 10));
            largeValues.put(client.put(LARGE_KEY, value).header().revision(), value);
        }
    }

    private void assertHasLargeValues(KvdNode node) {
        try (var client = LongTimeoutClient.of(node.clientAddress())) {
            for (var put : largeValues.entrySet()) {
                var then =
                        client.options().withConsistency(new Consistency.AtRevision(put.getKey()));
                assertEquals(
                        put.getValue(),
                        client.with(then).get(LARGE_KEY).kv().orElseThrow().value());
            }
        }
    }

    /** Keys with a past, a lease and a keyspace; returns what the first release says of them. */
    private static String writeOfEachKind(LocalCluster cluster) {
        cluster.kvctl(0, "put", "--ttl", "1h", "kept/for an hour", "yes");
        cluster.kvctl(0, "keyspace", "create", "orders", "--max-keys", "10");
        cluster.kvctl(0, "--keyspace", "orders", "put", "17", "packed");
        cluster.kvctl(0, "--keyspace", "orders", "put", "17", "shipped");
        return ofEachKind(cluster);
    }

    /** A member of the first release would end at an entry of a later version. */
    private static void doWhatLaterVersionsDoAnotherWay(
            LocalCluster cluster, KvClient client, KvdNode leader) {
        cluster.kvctl(0, "put", "--ttl", "1s", "brief", "yes");
        cluster.kvctl(0, "put", "gone/1", "yes");
        cluster.kvctl(0, "delete", "--prefix", "gone/");
        leader.await(
                RAISED_DEADLINE,
                "has ended a key",
                () -> client.get(Bytes.utf8("brief")).kv().isEmpty());
        String refusal = addLearnerAtIpv6(cluster, 1).err();
        assertTrue(refusal.contains("IPv6"), refusal);
    }

    private static ProgramResult addLearnerAtIpv6(LocalCluster cluster, int exitCode) {
        return cluster.kvctl(
                exitCode, "member", "add", "--learner", "n4=[::1]:" + FreePorts.take());
    }

    private static String ofEachKind(LocalCluster cluster) {
        return cluster.kvctl(0, "range", "--prefix", "kept/", "-o", "json").text()
                + cluster.kvctl(0, "--keyspace", "orders", "get", "17", "-o", "json")
                        .text()
                        .replaceFirst("\"header\".*", "")
                + cluster.kvctl(0, "keyspace", "describe", "orders").text();
    }

    private static void restart(LocalCluster cluster, KvdNode node, Path distribution) {
        assertEquals(STOPPED_WELL, node.terminate(), node::id);
        node.install(distribution);
        cluster.start(node);
        node.awaitReady();
    }

    /** The old release refuses what the new one wrote, and changes nothing of it. */
    private static void assertCannotDowngrade(LocalCluster cluster, KvdNode node, Path first) {
        assertEquals(STOPPED_WELL, node.terminate(), node::id);
        node.install(first);
        cluster.start(node);
        assertEquals(CANNOT_START, node.awaitEnd(), node::log);
        node.install(Distribution.home());
        cluster.start(node);
        node.awaitReady();
    }

    private static void createGroup(KvClient client) {
        client.keyspaces().createInNewGroup("apart", KeyspaceLimits.NONE);
    }

    private static int version(KvClient client, KvdNode node) {
        return client.statusAsync(node.clientAddress()).join().clusterVersion();
    }

    /** What {@code kvctl digest} compares by an entry of the log. */
    private static void assertAlike(LocalCluster cluster) {
        cluster.kvctl(0, "digest");
    }
}
