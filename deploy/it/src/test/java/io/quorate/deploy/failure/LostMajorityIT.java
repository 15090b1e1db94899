package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvCache;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.testkit.process.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Real nodes, of which two of three come back without their disks: they are no cluster, however
 * well they understand each other. The commands of the manual recover the one that was.
 */
@EmbeddedNodes
class LostMajorityIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final Bytes KEPT = Bytes.utf8("kept");

    @Test
    @Timeout(600)
    void twoThatLostTheirDisksAreNoClusterAndTheThirdRecoversItsOwn() throws Exception {
        try (var cluster = LocalCluster.started("lost-majority", 3)) {
            cluster.kvctl(0, "put", "kept", "by all");
            KvdNode survivor = cluster.node("n3");
            DataAssertions.awaitRevision(survivor, 1);
            List<KvdNode> lost = List.of(cluster.node("n1"), cluster.node("n2"));
            for (KvdNode node : lost) {
                node.kill();
                node.awaitEnd();
                node.wipe();
            }
            for (KvdNode node : lost) cluster.start(node);
            for (KvdNode node : lost) {
                node.await(DEADLINE, "is refused", () -> node.log().contains("takes no part"));
                assertFalse(node.isReady());
                assertTrue(node.page("/livez").isPresent());
                awaitRefusal(node, "get --consistency eventual kept");
            }
            awaitRefusal(lost.getFirst(), "put new cluster");

            for (KvdNode node : cluster.nodes()) assertEquals(0, node.terminate());
            lost.forEach(KvdNode::wipe);
            recover(survivor, lost);
        }
    }

    /** The survivor stays below the cache's revision, or passes it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    @Timeout(600)
    void aCacheForgetsTheWritesThatTheSurvivorHasLost(int laterWrites) {
        try (var cluster = LocalCluster.started("survivor-cache", 3);
                var client = LongTimeoutClient.of(cluster.endpoints());
                KvCache cache = client.cache(KEPT, Duration.ofSeconds(30), 1 << 20)) {
            KvdNode survivor = cluster.node("n3");
            long kept = client.put(KEPT, KEPT).header().revision();
            DataAssertions.awaitRevision(survivor, kept);
            survivor.kill();
            survivor.awaitEnd();
            Bytes lost = Bytes.utf8("lost");
            Eventually.holds(() -> assertDoesNotThrow(() -> client.put(KEPT, lost)));
            awaitHit(cache, lost);
            KvdNode.killAtOnce(cluster.nodes());
            cluster.nodes().forEach(KvdNode::awaitEnd);
            cluster.start(survivor, "--sole-survivor");
            assertEquals(0, survivor.awaitEnd());
            cluster.start(survivor);
            for (int i = 0; i < laterWrites; i++)
                Eventually.holds(() -> assertDoesNotThrow(() -> client.put(lost, lost)));
            awaitHit(cache, KEPT);
        }
    }

    private static void awaitHit(KvCache cache, Bytes value) {
        Eventually.holds(() -> {
            long hits = cache.stats().hits();
            assertEquals(
                    Optional.of(value),
                    assertDoesNotThrow(() -> cache.get(KEPT)).kv().map(KeyValue::value));
            assertEquals(hits + 1, cache.stats().hits());
        });
    }

    /** n3 hears of a change of the ring from other replicas, and nothing from the leader. */
    @Test
    @Timeout(600)
    void aSurvivorWhoseRingIsAheadOfItsLogKeepsTheQuorumKeyspace() {
        try (var links = new PartitionableCluster("survivor-ahead")) {
            links.start();
            LocalCluster cluster = links.cluster();
            cluster.awaitNewestVersion();
            KvdNode survivor = cluster.node("n3");
            try (var client = LongTimeoutClient.of(cluster.endpoints())) {
                client.keyspaces()
                        .createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.of(3, 1, 1));
                cluster.awaitReplicas("carts");
                client.with(client.options().withQuorum(QuorumOptions.of(3, 3)))
                        .keyspace("carts")
                        .put(KEPT, KEPT);
                cluster.changeMembers("member", "add", cluster.joining("n4").member());
                cluster.awaitVoters(client, "n1", "n2", "n3", "n4");
            }
            cluster.makeLeader(cluster.node("n1"));
            links.partition("n3", List.of("n1"));
            cluster.changeMembers("member", "remove", "--force", "n2");
            survivor.await(
                    DEADLINE,
                    "hears of the new ring",
                    () -> survivor.log().contains("the ring is at edition 4"));
            KvdNode.killAtOnce(cluster.nodes());
            cluster.nodes().forEach(KvdNode::awaitEnd);

            links.start(survivor, "--sole-survivor");
            assertEquals(0, survivor.awaitEnd());
            links.start(survivor);

            try (var client = LongTimeoutClient.of(survivor.clientAddress())) {
                survivor.await(
                        DEADLINE,
                        "is the only holder",
                        () -> {
                            Ring ring =
                                    client.keyspaces()
                                            .describe("carts")
                                            .keyspace()
                                            .ring()
                                            .orElseThrow();
                            return ring.replicas().equals(List.of("n3"))
                                    && ring.leaving().isEmpty();
                        });
                assertEquals(KEPT, client.keyspace("carts").get(KEPT).kv().orElseThrow().value());
            }
        }
    }

    /** A refusal takes all the time that a command has, and a node that stalls gives none in it. */
    private static void awaitRefusal(KvdNode node, String command) {
        String[] words = (command + " --timeout 2s").split(" ");
        node.await(
                DEADLINE,
                "refuses " + command,
                () -> {
                    ProgramResult ended = InProcessKvctl.kvctl(node.clientAddress(), words);
                    assertNotEquals(0, ended.exitCode(), ended::toString);
                    return ended.exitCode() == 3
                            && ended.err().contains("has lost its data directory");
                });
    }

    /** Does what the page says, at these nodes' addresses. */
    private static void recover(KvdNode survivor, List<KvdNode> lost) throws IOException {
        List<KvdNode> machines = List.of(lost.getFirst(), lost.getLast(), survivor);
        List<NodeProcess> started = new ArrayList<>();
        try {
            for (String line : commands()) {
                List<String> words = new ArrayList<>(List.of(line.split("\\s+")));
                String program = words.removeFirst();
                words.replaceAll(word -> here(word, machines));
                int dataDir = words.indexOf("/var/lib/quorate");
                if (dataDir > 0) {
                    String id = words.get(words.indexOf("--id") + 1);
                    words.set(dataDir, machineOf(id, machines).dataDir().toString());
                }
                if (program.equals("kvd") && !words.contains("--sole-survivor")) {
                    started.add(
                            start(
                                    words,
                                    machineOf(words.get(words.indexOf("--id") + 1), machines)));
                } else {
                    ProgramResult ended = ProgramResult.run(program, words.toArray(String[]::new));
                    assertEquals(0, ended.exitCode(), ended::toString);
                }
            }
            for (KvdNode machine : machines) {
                started.getFirst()
                        .await(
                                DEADLINE,
                                "runs until " + machine.httpAddress() + " is ready",
                                machine::isReady);
                ProgramResult read = InProcessKvctl.kvctl(machine.clientAddress(), "get", "kept");
                assertEquals("by all", read.text().strip(), read::toString);
            }
        } finally {
            started.forEach(NodeProcess::killAndWait);
        }
    }

    private static KvdNode machineOf(String id, List<KvdNode> machines) {
        return switch (id) {
            case "n3" -> machines.getLast();
            case "n4" -> machines.get(0);
            default -> machines.get(1);
        };
    }

    private static String here(String word, List<KvdNode> machines) {
        String result = word;
        for (int i = 0; i < machines.size(); i++) {
            KvdNode machine = machines.get(i);
            String there = "10.0.0." + (i + 1);
            result =
                    result.replace(there + ":7101", machine.clientAddress())
                            .replace(there + ":7201", machine.peerAddress())
                            .replace(there + ":7301", machine.httpAddress());
        }
        return result;
    }

    private static NodeProcess start(List<String> flags, KvdNode machine) {
        List<String> command = new ArrayList<>();
        command.add(Distribution.program("kvd").toString());
        command.addAll(flags);
        command.addAll(List.of("--engine", Distribution.engine()));
        // As patient as the others of these tests: many processes share the machine.
        command.addAll(List.of("--election-timeout", "1s", "--heartbeat", "100ms"));
        String id = flags.get(1);
        Path log = machine.dataDir().resolveSibling("recovered-" + id + ".log");
        var process = new NodeProcess(id, machine.httpAddress(), log);
        process.start(command);
        return process;
    }

    /** The commands under "Go on with one survivor", a line each. */
    private static List<String> commands() throws IOException {
        String page =
                Files.readString(
                        Distribution.project().resolve("docs/operators/when-things-break.md"));
        String section = page.substring(page.indexOf("### Go on with one survivor"));
        int begin = section.indexOf("```sh\n") + "```sh\n".length();
        String block = section.substring(begin, section.indexOf("```", begin));
        return Arrays.stream(block.replaceAll("\\\\\n\\s*", "").split("\n"))
                .filter(line -> !line.startsWith("#"))
                .toList();
    }
}
