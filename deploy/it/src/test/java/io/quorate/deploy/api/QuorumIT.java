package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.Load;
import io.quorate.cli.verify.Model;
import io.quorate.cli.verify.QuorumWorkloadRun;
import io.quorate.cli.verify.WorkloadRun;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumSettings;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quorum keyspaces on real nodes. The tests share one cluster, and the last one changes it. */
@Timeout(400)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EmbeddedNodes
class QuorumIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int KILLS = Integer.getInteger("quorate.quorum.kills", 1);
    private static final Pattern BLOCK = Pattern.compile("(?s)```console split\n(.*?)```");
    private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$].*\n)*)");

    /** Contexts, and what the attempts of a command have met. */
    private static final String VARYING = "c1\\.[\\w-]+|\\(127.*\\)";

    private static PartitionableCluster network;
    private static LocalCluster cluster;
    private static KvClient client;

    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        network = new PartitionableCluster("quorum");
        cluster = network.cluster();
        client = LongTimeoutClient.of(cluster.endpoints());
        network.start();
        cluster.awaitNewestVersion();
    }

    @AfterEach
    void heal() {
        network.heal();
    }

    @AfterAll
    static void stop() {
        try (var _ = network) {
            client.close();
        }
    }

    /** Returns the replicas. */
    private static List<String> create(String name, QuorumSettings settings) {
        var made = client.keyspaces().createQuorum(name, KeyspaceLimits.NONE, settings);
        cluster.awaitReplicas(name);
        return made.keyspace().ring().orElseThrow().replicas();
    }

    /** All that a command prints, as the pages show it. */
    private String kvctl(String line) {
        String whole = line.replace("--session ", "--session " + directory + "/");
        for (KvdNode node : cluster.nodes()) {
            whole =
                    whole.replace(
                            "--context " + node.id(),
                            "--keyspace carts --endpoints " + node.clientAddress());
        }
        ProgramResult ended = InProcessKvctl.kvctl(cluster.endpoints(), whole.split(" "));
        int code = ended.exitCode();
        String err = ended.err();
        for (KvdNode node : cluster.nodes()) {
            err = err.replace("--endpoints " + node.clientAddress(), "--context " + node.id());
        }
        return ended.text() + err + (code == 0 ? "" : "# exit code " + code + "\n");
    }

    @Test
    @Order(1)
    void thePagesShowWhatHappensOnBothSidesOfAPartition() throws IOException {
        String pages =
                Files.readString(Path.of("../docs/users/quorum.md"))
                        + Files.readString(Path.of("../docs/users/sessions.md"));
        var steps =
                BLOCK.matcher(pages)
                        .results()
                        .flatMap(block -> STEP.matcher(block.group(1)).results())
                        .toList();
        assertTrue(steps.size() > 20);
        for (var step : steps) {
            switch (step.group(1)) {
                case "# n3 is cut off from n1 and n2" -> {
                    cluster.awaitReplicas("carts");
                    network.partition("n3", List.of("n1", "n2"));
                }
                case "# the network partition ends" -> {
                    network.heal();
                    cluster.awaitReplicas("carts");
                }
                default -> assertPrints(step.group(1), step.group(2));
            }
        }
    }

    /** A refusal is asked for again, because a busy machine may not get it out in a short time. */
    private void assertPrints(String command, String expected) {
        String refused = "# exit code 3\n";
        for (int left = expected.endsWith(refused) ? 20 : 0; ; left--) {
            String printed = kvctl(command.substring("kvctl ".length()));
            if (same(expected).equals(same(printed))) return;
            assertTrue(left > 0 && printed.matches("(?s).*code [34]\n"), command + "\n" + printed);
        }
    }

    /** Siblings come in no promised order. */
    private static List<String> same(String printed) {
        return printed.replaceAll(VARYING, "*").lines().sorted().toList();
    }

    /** The two replicas cannot compare their clocks, and the third member reads from both. */
    @Test
    @Order(2)
    void oneReadRepairsAStaleReplica() {
        List<String> replicas = create("pair", QuorumSettings.of(2, 2, 1));
        KvdNode third =
                cluster.nodes().stream()
                        .filter(node -> !replicas.contains(node.id()))
                        .findAny()
                        .orElseThrow();
        String writer =
                " --keyspace pair --endpoints " + cluster.node(replicas.getFirst()).clientAddress();
        String stale =
                " --keyspace pair --endpoints " + cluster.node(replicas.getLast()).clientAddress();
        String reader = " --keyspace pair --endpoints " + third.clientAddress();
        network.partition(replicas.getFirst(), List.of(replicas.getLast()));
        String repaired = "(?s).*; " + replicas.getLast() + " lacked n\\d\\.\\S+ and was sent it.*";
        double before = third.metric("quorate_quorum_read_repairs_total");
        var number = new AtomicInteger();
        // If the writer takes the other replica for dead, a hint may be faster than the read.
        third.await(
                TIMEOUT,
                "repairs",
                () -> {
                    kvctl("put k" + number.incrementAndGet() + " new" + writer);
                    return kvctl("get --explain k" + number + reader).matches(repaired);
                });
        third.await(
                TIMEOUT,
                "counts it",
                () -> third.metric("quorate_quorum_read_repairs_total") > before);
        third.await(
                TIMEOUT,
                "has sent the value",
                () -> kvctl("get --r 1 k" + number + stale).equals("new\n"));
    }

    @Test
    @Order(3)
    void verifyFindsNoPromiseBrokenAndDeletesItsKeyspace() {
        String report = kvctl("verify --model quorum --seconds 2 --clients 4 --keys 4");

        // On a busy machine, so short a run may stay undecided.
        assertTrue(report.contains("exact siblings") && !report.contains("VIOLATED"), report);
        assertFalse(kvctl("keyspace list").contains("verify"));
    }

    @Test
    @Order(4)
    void allPromisesHoldThroughAPartitionAndWhenAllNodesAreKilled() {
        List<String> addresses = cluster.nodes().stream().map(KvdNode::clientAddress).toList();
        var settings =
                new WorkloadRun.Settings(
                        addresses,
                        "",
                        8,
                        8,
                        Duration.ofHours(1),
                        Model.QUORUM,
                        1,
                        Load.NORMAL,
                        WorkloadRun.OPERATIONS_MAX);
        var run = new QuorumWorkloadRun(client, "struck", settings);
        var findings = CompletableFuture.supplyAsync(run::run, Thread::startVirtualThread);
        try {
            awaitMore(run, 200);
            network.partition("n3", List.of("n1", "n2"));
            awaitMore(run, 30);
            network.heal();
            for (int round = 0; round < KILLS; round++) {
                awaitMore(run, 100);
                KvdNode.killAtOnce(cluster.nodes());
                cluster.nodes().forEach(KvdNode::awaitEnd);
                network.start();
            }
            cluster.awaitReplicas("struck");
            awaitMore(run, 100);
        } finally {
            run.stop();
        }
        System.out.println(findings.join());
        assertTrue(Finding.worst(findings.join()).holds(), findings.join()::toString);
    }

    private static void awaitMore(QuorumWorkloadRun run, int operations) {
        long enough = run.soFar() + operations;
        cluster.node("n1").await(TIMEOUT, "serves the clients", () -> run.soFar() >= enough);
    }

    /** The context of the put names a write of another key, which only n3 has. */
    @Test
    @Order(5)
    void aBackupDoesNotWaitForAWriteThatOnlyADeadReplicaHas() {
        // A backup of a ring with W = 1 needs all its replicas.
        for (Keyspace earlier : client.keyspaces().list().keyspaces()) {
            if (earlier.ring().isPresent()) client.keyspaces().delete(earlier.name());
        }
        create("gap", QuorumSettings.of(3, 2, 2));
        network.partition("n3", List.of("n1", "n2"));
        String alone = " --keyspace gap --endpoints " + cluster.node("n3").clientAddress();
        String others = " --keyspace gap --endpoints " + cluster.node("n1").clientAddress();
        assertTrue(kvctl("put --w 1 unshared a" + alone).startsWith("stored"));
        Matcher context = Pattern.compile(VARYING).matcher(kvctl("put --w 1 -o json k b" + alone));
        assertTrue(context.find());
        assertTrue(kvctl("put --seen " + context.group() + " k c" + others).startsWith("stored"));
        cluster.node("n3").kill();
        cluster.node("n3").awaitEnd();
        try {
            cluster.awaitLeader();
            cluster.kvctl(0, "snapshot", "save", "--up-to-date", directory + "/gap.qs");
        } finally {
            network.heal();
            network.start(cluster.node("n3"));
            cluster.node("n3").awaitReady();
        }
    }

    @Test
    @Order(6)
    void aReplacedMemberTransfersItsOnlyCopyAndABackupBringsItIntoANewCluster() {
        String old = create("single", QuorumSettings.of(1, 1, 1)).getFirst();
        create("triple", QuorumSettings.of(3, 1, 3));
        for (String name : List.of("single", "triple")) {
            for (String line : List.of("put k a", "put k b", "put gone c", "delete gone")) {
                kvctl(line + " --keyspace " + name);
            }
        }
        KvdNode fresh = cluster.joining("n4");
        cluster.changeMembers("member", "replace", old, fresh.member());
        cluster.awaitVoters(
                client,
                cluster.nodes().stream()
                        .map(KvdNode::id)
                        .filter(id -> !id.equals(old))
                        .toArray(String[]::new));
        cluster.node(old).close();
        assertHolds(fresh);

        Path backup = directory.resolve("backup.qs");
        cluster.kvctl(0, "snapshot", "save", "--up-to-date", backup.toString());
        try (var restored = LocalCluster.of("quorum-restored", 1)) {
            restored.start(restored.node("n1"), "--restore-from", backup.toString());
            restored.node("n1").awaitReady();
            assertHolds(restored.node("n1"));
        }
    }

    private void assertHolds(KvdNode node) {
        for (String name : List.of("single", "triple")) {
            String there = " --keyspace " + name + " --endpoints " + node.clientAddress();
            assertEquals(List.of("k\ta", "k\tb"), same(kvctl("range a" + there)));
            assertTrue(kvctl("put --w 1 0 more" + there).startsWith("stored"));
        }
    }
}
