package io.quorate.deploy.partition;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.PartitionWorkload;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.PartitionableCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Keys, sessions, ranges and a resumed watch are right under kills, moves and cut links. */
@Timeout(600)
@EmbeddedNodes
class PartitionFaultsIT {

    private static final String KEYSPACE = "split";
    private static final int CLIENTS = 4;
    private static final int KEYS = 16;

    /** How many operations the clients make in each state of the cluster. */
    private static final int OPERATIONS = 400;

    private volatile boolean hasEnded;

    @Test
    void allPromisesHold() {
        try (var network = new PartitionableCluster("partition-faults", 4);
                var client = LongTimeoutClient.of(network.cluster().endpoints())) {
            LocalCluster cluster = network.cluster();
            network.start();
            cluster.awaitNewestVersion();
            cluster.kvctl(0, "keyspace", "create", KEYSPACE, "--partitions", "3");
            List<String> addresses = cluster.nodes().stream().map(KvdNode::clientAddress).toList();
            KvClient impatient = client.with(client.options().withTimeout(Duration.ofSeconds(5)));
            try (var workload = new PartitionWorkload(impatient, KEYSPACE, addresses, KEYS)) {
                var clients =
                        IntStream.rangeClosed(1, CLIENTS)
                                .mapToObj(number ->
                                        repeat(
                                                workload.newClient(
                                                        number, new SplittableRandom(number))))
                                .toList();
                try {
                    makeFaults(network, client, () -> awaitOperations(workload));
                } finally {
                    hasEnded = true;
                }
                clients.forEach(CompletableFuture::join);
                List<Finding> findings = workload.check();
                assertTrue(Finding.worst(findings).holds(), findings::toString);
            }
        }
    }

    private CompletableFuture<Void> repeat(Runnable step) {
        return CompletableFuture.runAsync(
                () -> {
                    while (!hasEnded) step.run();
                },
                Thread.ofVirtual()::start);
    }

    private static void awaitOperations(PartitionWorkload workload) {
        long wanted = workload.operations() + OPERATIONS;
        Eventually.holds(() -> assertTrue(workload.operations() >= wanted, "the clients work"));
    }

    private static void makeFaults(PartitionableCluster network, KvClient client, Runnable work) {
        List<String> ids = network.cluster().nodes().stream().map(KvdNode::id).toList();
        work.run();
        KvdNode killed = network.cluster().node(partition(client, 0).leader());
        killed.kill();
        work.run();
        network.start(killed);
        killed.awaitReady();

        String cutOff = partition(client, 1).leader();
        network.partition(cutOff, ids.stream().filter(id -> !id.equals(cutOff)).toList());
        work.run();
        network.heal();

        Placement.Group moved = partition(client, 2);
        String to =
                ids.stream().filter(id -> !moved.replicas().contains(id)).findAny().orElseThrow();
        Eventually.changesMembers(() ->
                InProcessKvctl.kvctl(
                        network.cluster().endpoints(),
                        "group",
                        "move",
                        "--wait",
                        Integer.toString(moved.number()),
                        moved.leader(),
                        to));
        work.run();
    }

    /** A partition's group, once it has a leader and does not move. */
    private static Placement.Group partition(KvClient client, int index) {
        return Eventually.get(() -> {
            Placement.Group group = client.placement().status().groups().get(index);
            assertTrue(!group.leader().isEmpty() && group.move().isEmpty(), group::toString);
            return group;
        });
    }
}
