package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.rocks.BlobFamily;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RowCorruptor;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.deploy.harness.WithTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** {@code kvctl doctor} on real nodes, and some of the recoveries that it advises. */
@WithTls
@Timeout(300)
@EmbeddedNodes
class DoctorIT {

    @TempDir private Path folder;

    private static ProgramResult kvctl(String endpoints, String words) {
        return InProcessKvctl.kvctl(endpoints, words.split(" ", -1));
    }

    /** Waits until the first step has a kind, and returns it. */
    private static JsonNode awaitStep(String endpoints, String options, String kind) {
        return Eventually.get(() -> {
            ProgramResult result = kvctl(endpoints, "doctor -o json" + options).expect(1);
            JsonNode step = JsonMapper.shared().readTree(result.text()).at("/findings/0/steps/0");
            assertEquals(kind, step.get("kind").asString(), result::toString);
            return step;
        });
    }

    /** Carries out a step that only stops and starts nodes, and runs kvd and kvctl. */
    private void take(JsonNode step, LocalCluster cluster) {
        for (JsonNode action : step.get("actions")) {
            String kind = action.get("action").asString();
            if (kind.equals("stop")) cluster.node(action.get("machine").asString()).terminate();
            if (kind.equals("start")) cluster.start(cluster.node(action.get("machine").asString()));
            if (kind.equals("kvd")) {
                KvdNode node = cluster.node(action.get("machine").asString());
                cluster.start(node, action.at("/argv/0").asString());
                assertEquals(0, node.awaitEnd(), node::log);
            }
            if (!kind.equals("kvctl")) continue;
            cluster.kvctl(
                    0,
                    action.get("argv")
                            .valueStream()
                            .map(JsonNode::asString)
                            .map(this::inFolder)
                            .toArray(String[]::new));
        }
    }

    private String inFolder(String word) {
        return word.endsWith(".jsonl") ? folder.resolve(word).toString() : word;
    }

    private String login(String user) {
        return " --key-file " + folder.resolve(user);
    }

    private void addUser(LocalCluster cluster, String name, String right) throws IOException {
        cluster.kvctl(0, "role", "add", name);
        cluster.kvctl(0, "role", "grant", name, right);
        cluster.kvctl(0, "user", "add", name, "--role", name, "--no-password");
        Path key = Files.createTempFile(folder, name, "");
        Files.writeString(key, cluster.kvctl(0, "user", "create-key", name, "main").text());
        Files.move(key, folder.resolve(name));
    }

    @Test
    void anObserverAtOneEndpointSeesAHealthyClusterAndThenAWipedMember() throws IOException {
        try (var cluster = LocalCluster.started("doctor", 3);
                var root = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace", "create", "orders", "--group", "new");
            cluster.kvctl(0, "keyspace", "create", "users", "--partitions", "2");
            cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
            TestUsers.turnOn(root);
            addUser(cluster, "watcher", "observe");
            addUser(cluster, "reader", "read");
            String one = cluster.node("n1").clientAddress();
            String backups = " --backups " + folder.resolve("backups");
            kvctl(one, "backup save " + folder.resolve("backups")).expect(0);

            String doctor = "doctor" + login("watcher");
            String healthy = Eventually.get(() -> kvctl(one, doctor + backups).expect(0).text());
            assertTrue(
                    healthy.startsWith("n1, n2, n3: up\n")
                            && healthy.contains("A restore of quorate-"),
                    healthy);
            long revision = root.keyspaces().list().header().revision();
            assertTrue(
                    kvctl(one, "doctor" + login("reader"))
                            .expect(1)
                            .err()
                            .contains("lacks a right"));
            assertTrue(kvctl(one, doctor + " --gone n2").expect(2).err().contains("still runs"));
            assertTrue(kvctl(one, doctor + " --gone n9").expect(2).err().contains("is no member"));
            kvctl(one, doctor + " --inspected " + folder.resolve("missing")).expect(5);
            assertEquals(revision, root.keyspaces().list().header().revision());

            KvdNode wiped = cluster.node("n3");
            wiped.terminate();
            awaitStep(one, login("watcher"), "start_members");
            assertTrue(kvctl(one, "health").expect(0).err().contains("'kvctl doctor'"));
            wiped.wipe();
            cluster.start(wiped);
            JsonNode step = awaitStep(one, login("watcher"), "replace_member");
            assertEquals("[]", step.get("losses").toString());
            assertTrue(
                    step.at("/actions/1/command").asString().endsWith(login("watcher")),
                    step::toString);

            String file = folder.resolve("watcher").toString();
            cluster.kvctl(0, "user", "add", "ann", "--role=watcher", "--new-password-file", file);
            String password = " --user ann --password-file " + file;
            awaitStep(one, password, "replace_member");

            // No node is left that could check a password.
            KvdNode.killAtOnce(List.of(cluster.node("n1"), cluster.node("n2")));

            awaitStep(cluster.endpoints(), password + " --gone n1", "start_members");
            awaitStep(cluster.endpoints(), password + " --gone n1,n2", "restore_cluster");
        }
    }

    @Test
    void endpointsOfTwoClustersAreRefused() {
        try (var one = LocalCluster.started("doctor-one", 1);
                var other = LocalCluster.started("doctor-other", 1)) {
            ProgramResult refused =
                    kvctl(one.endpoints() + "," + other.endpoints(), "doctor").expect(2);
            assertTrue(refused.err().contains("several clusters"), refused::toString);
        }
    }

    @Test
    void twoSurvivorsOfFiveKeepWhatEitherHas() {
        try (var cluster = LocalCluster.started("doctor-two", 5)) {
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace", "create", "orders", "--group", "new");
            cluster.kvctl(0, "put", "first", "1", "--keyspace", "orders");
            cluster.node("n4").terminate();
            cluster.node("n1").terminate();
            // With three of five members up, n5 is in every quorum.
            Eventually.holds(() -> cluster.kvctl(0, "put", "late", "2", "--keyspace", "orders"));
            KvdNode.killAtOnce(List.of(cluster.node("n2"), cluster.node("n3")));
            cluster.start(cluster.node("n4"));

            JsonNode step = awaitStep(cluster.endpoints(), " --gone n1,n2,n3", "recover_members");
            Eventually.refused(
                    "n5 still answers",
                    () ->
                            kvctl(
                                    cluster.node("n4").clientAddress(),
                                    "placement recover n1 n2 n3 n5"));
            take(step, cluster);

            assertEquals("2\n", cluster.kvctl(0, "get", "late", "--keyspace", "orders").text());
            awaitStep(cluster.endpoints(), " --gone n1,n2,n3", "add_members");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--group new", "--partitions 3"})
    void aLostGroupTakesTheKeysOfARemovedNodeThatHasReturned(String shape) {
        try (var cluster = LocalCluster.started("doctor-returned" + shape.length(), 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            client.placement().pause();
            cluster.kvctl(0, ("keyspace create logs --copies 1 " + shape).split(" ", -1));
            KvClient logs = client.exactlyOnce().keyspace("logs");
            for (int i = 0; i < 15; i++) {
                logs.put(Bytes.utf8("plain" + i), Bytes.EMPTY);
                logs.put(Bytes.utf8("expiring" + i), Bytes.EMPTY, Duration.ofHours(1));
            }
            String id = client.placement().status().groups().getLast().replicas().getFirst();
            cluster.node(id).terminate();
            Eventually.hasKnownOutcome(
                    () -> kvctl(cluster.endpoints(), "member remove " + id + " --force --wait"));
            cluster.start(cluster.node(id));

            JsonNode step =
                    Eventually.get(() -> {
                        JsonNode first = awaitStep(cluster.endpoints(), "", "recover_keyspace");
                        assertTrue(first.toString().contains("--stale"), first::toString);
                        return first;
                    });
            take(step, cluster);

            try (var fresh = LongTimeoutClient.of(cluster.endpoints())) {
                assertEquals(
                        30,
                        fresh.keyspace("logs").range(RangeQuery.prefix(Bytes.EMPTY)).kvs().size());
            }
        }
    }

    enum Corruption {
        /** The replica differs from the majority, and has stored that verdict. */
        DIVERGED("data is wrong"),
        WRONG_CHECKSUM("is damaged"),
        /** The scrub finds the wrong rows after the majority is gone, so no verdict is stored. */
        WRONG_ROWS("data is wrong");

        final String logged;

        Corruption(String logged) {
            this.logged = logged;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, DIVERGED",
        "true, WRONG_CHECKSUM",
        "true, WRONG_ROWS",
        "false, DIVERGED",
        "false, WRONG_ROWS"
    })
    void theLastSurvivorKeepsItsOtherKeyspacesIfAReplicaIsCorrupt(
            boolean isPlaced, Corruption corruption) throws Exception {
        // At this rate, no snapshot repairs the replica before the others are lost.
        try (var cluster =
                        LocalCluster.started(
                                "doctor-last-" + isPlaced + corruption.ordinal(),
                                3,
                                "--snapshot-rate=64KiB");
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            String create = "keyspace create logs --group new" + (isPlaced ? " --copies 3" : "");
            cluster.kvctl(0, create.split(" ", -1));
            KvdNode last = cluster.node("n3");
            Path store = last.dataDir().resolve("groups/2");
            Eventually.holds(() -> {
                client.keyspace("logs").put(Bytes.utf8("large"), Bytes.wrap(new byte[8 << 10]));
                assertTrue(BlobFamily.isReady(store));
            });
            var random = new Random(1);
            byte[] value = new byte[1 << 20];
            for (int i = 0; i < 8; i++) {
                random.nextBytes(value);
                client.exactlyOnce()
                        .keyspace("logs")
                        .put(Bytes.utf8("large" + i), Bytes.copyOf(value));
            }
            cluster.kvctl(0, "put", "a", "1", "--keyspace", "logs");
            cluster.kvctl(0, "put", "kept", "1");
            String address = last.clientAddress();
            Eventually.holds(
                    () -> kvctl(address, "get a --keyspace logs --consistency eventual").expect(0));
            Eventually.holds(() -> kvctl(address, "get kept --consistency eventual").expect(0));
            last.terminate();
            List<KvdNode> others = List.of(cluster.node("n1"), cluster.node("n2"));
            switch (corruption) {
                case DIVERGED -> RowCorruptor.diverge(last, 2);
                case WRONG_CHECKSUM -> flipBitOfLargeValue(store);
                case WRONG_ROWS -> {
                    RowCorruptor.flipRow(last, 2);
                    KvdNode.killAtOnce(others);
                }
            }
            cluster.start(last);
            last.await(
                    Duration.ofMinutes(1),
                    "its replica is quarantined",
                    () -> last.log().contains(corruption.logged));
            if (corruption != Corruption.WRONG_ROWS) KvdNode.killAtOnce(others);

            take(awaitStep(address, " --gone n1,n2", "sole_survivor"), cluster);

            Eventually.holds(
                    () -> assertEquals("1\n", kvctl(address, "get kept").expect(0).text()));
            take(awaitStep(address, "", "recover_keyspace"), cluster);
            Eventually.holds(() -> kvctl(address, "put b 2 --keyspace logs").expect(0));
            if (corruption == Corruption.DIVERGED)
                assertTrue(bytesIn(last.dataDir().resolve("groups/2.diverged")) > 8 << 20);
        }
    }

    private static long bytesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private static void flipBitOfLargeValue(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            Path blobs =
                    files.filter(file -> file.toString().endsWith(".blob")).findAny().orElseThrow();
            byte[] content = Files.readAllBytes(blobs);
            content[content.length / 2] ^= 1;
            Files.write(blobs, content);
        }
    }

    @Test
    void aStandbySiteWithoutItsOwnMajorityGoesOn() {
        try (var sites = new TwoSites("doctor-standby", List.of(NodeEnvironment.onLoopback()))) {
            LocalCluster cluster = sites.cluster();
            sites.addStandbys(List.of(NodeEnvironment.onLoopback(), NodeEnvironment.onLoopback()));
            cluster.kvctl(0, "keyspace", "create", "logs", "--group", "new", "--copies", "1");
            cluster.kvctl(0, "put", "key", "1");
            String west = sites.west().getFirst().clientAddress();
            Eventually.holds(() -> kvctl(west, "get key --consistency eventual").expect(0));
            KvdNode.killAtOnce(List.of(cluster.node("n1"), sites.west().getLast()));

            take(awaitStep(west, " --gone n1,w2", "recover_members"), cluster);

            assertEquals("1\n", kvctl(west, "get key").expect(0).text());
        }
    }

    @Test
    void aPromotionTakesAQuorumKeyspaceAlong() {
        try (var sites =
                new TwoSites(
                        "doctor-promote",
                        List.of(NodeEnvironment.onLoopback(), NodeEnvironment.onLoopback()))) {
            LocalCluster cluster = sites.cluster();
            sites.addStandbys(List.of(NodeEnvironment.onLoopback()));
            cluster.kvctl(
                    0,
                    "keyspace",
                    "create",
                    "carts",
                    "--replication",
                    "quorum",
                    "--replicas",
                    "n1,n2");
            cluster.kvctl(0, "keyspace", "create", "logs", "--group", "new", "--copies", "1");
            Eventually.holds(() -> kvctl(cluster.node("n1").clientAddress(), "doctor").expect(0));
            if (kvctl(cluster.endpoints(), "placement -o json")
                    .text()
                    .contains("\"keyspace\":\"logs\",\"copies\":1,\"replicas\":[\"n2\"")) {
                cluster.kvctl(0, "placement", "pause");
                Eventually.holds(
                        () -> cluster.kvctl(0, "group", "move", "logs", "n2", "n1", "--wait"));
            }
            cluster.kvctl(0, "put", "anna", "milk", "--keyspace", "carts");
            cluster.kvctl(0, "put", "key", "1", "--keyspace", "logs");
            String west = sites.west().getFirst().clientAddress();
            Eventually.holds(
                    () -> kvctl(west, "get key --keyspace logs --consistency eventual").expect(0));
            cluster.node("n1").kill();

            JsonNode step = awaitStep(west, " --gone n1", "promote_site");
            assertTrue(
                    step.toString().matches(".*export [^\"]* --r 1 .*import [^\"]* --r 1 --w 1 .*"),
                    step::toString);
            take(step, cluster);

            assertEquals("1\n", kvctl(west, "get key --keyspace logs").expect(0).text());
            assertEquals("milk\n", kvctl(west, "get anna --keyspace carts --r 1").expect(0).text());
        }
    }
}
