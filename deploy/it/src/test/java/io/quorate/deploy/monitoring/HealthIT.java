package io.quorate.deploy.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RowCorruptor;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.time.Duration;

/** What the probes and {@code kvctl health} say of keyspaces outside group 1. */
@EmbeddedNodes
class HealthIT {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final String REVISION_OF_ORDERS =
            "quorate_group_revision{group=\"2\",keyspace=\"orders\"}";

    private static ProgramResult kvctl(LocalCluster cluster, int code, String words) {
        return cluster.kvctl(code, words.split(" "));
    }

    private static void awaitProblem(LocalCluster cluster, KvdNode node, String words) {
        node.await(
                DEADLINE,
                words,
                () ->
                        InProcessKvctl.kvctl(cluster.endpoints(), "health", "--timeout", "2s")
                                .text()
                                .contains(node.id() + " " + words));
    }

    @Test
    @Timeout(300)
    void aRestartedMemberIsReadyOnlyWithAllItsGroupsAndServesItsRingAlone() {
        String flags = "--journal-tail 8MiB --store-memtable-size 4MiB --snapshot-rate 8MiB";
        try (var cluster = LocalCluster.started("health-restart", 3, flags.split(" "))) {
            cluster.awaitNewestVersion();
            kvctl(cluster, 0, "keyspace create orders --group new");
            kvctl(cluster, 0, "keyspace create carts --replication quorum --r 1 --w 1");
            cluster.awaitReplicas("carts");
            KvdNode restarted = cluster.node("n1");
            restarted.terminate();
            kvctl(cluster, 0, "bench load --keyspace orders --keys 240 --value-size 100000");
            kvctl(cluster, 0, "put --keyspace orders last written");
            cluster.start(restarted);
            restarted.awaitReady();
            assertTrue(restarted.metric(REVISION_OF_ORDERS) > 240, restarted::log);

            cluster.node("n2").kill();
            cluster.node("n3").kill();
            restarted.await(DEADLINE, "is not ready", () -> !restarted.isReady());
            restarted.await(
                    DEADLINE, "serves the ring", () -> restarted.page("/readyz/any").isPresent());
        }
    }

    @Test
    @Timeout(300)
    void aDivergenceAffectsNoOtherKeyspace() throws IOException, RocksDBException {
        try (var cluster = LocalCluster.started("health-division", 2, "--scrub-rate", "64KiB")) {
            cluster.awaitNewestVersion();
            kvctl(cluster, 0, "keyspace create orders --group new");
            kvctl(cluster, 0, "keyspace create users --group new");
            kvctl(cluster, 0, "keyspace create carts --replication quorum --copies 2");
            // More than a scrub reads during the test, or it would tell which member is wrong.
            kvctl(cluster, 0, "bench load --keyspace orders --keys 100 --value-size 100000");
            KvdNode wrong = cluster.node("n2");
            kvctl(cluster, 0, "digest");
            wrong.terminate();
            RowCorruptor.flipDigest(wrong, 2);
            cluster.start(wrong);
            awaitProblem(cluster, wrong, "has found that the members' data differs in group 2");

            cluster.nodes().forEach(KvdNode::awaitReady);
            for (String keyspace : new String[] {"default", "users", "carts"}) {
                kvctl(cluster, 0, "put --keyspace " + keyspace + " k v");
            }
            kvctl(cluster, 1, "health --all");
            assertEquals(1, wrong.metric("quorate_states_divided"));
        }
    }
}
