package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Consistency;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.Placement;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LargeValues;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.RowCorruptor;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A row in the store of one real node is corrupt. */
@EmbeddedNodes
class DigestIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    /** Several times what a store gathers in memory, by the flags below: it is in files then. */
    private static final int WRITTEN_MIB = 12;

    private static final Pattern DIGEST = Pattern.compile("\\b[0-9a-f]{32}\\b");

    @Test
    @Timeout(600)
    void aCorruptRowIsFoundAndTheStateIsReplacedAutomatically()
            throws IOException, RocksDBException {
        try (var cluster =
                        LocalCluster.started(
                                "digest",
                                3,
                                "--store-memtable-size",
                                "4MiB",
                                "--scrub-rate",
                                "64MiB");
                var writer = new RecordingWriter(cluster.endpoints())) {
            writer.awaitAcknowledged(100);
            LargeValues.write(cluster.endpoints(), "large/", WRITTEN_MIB);
            assertAlike(cluster);

            KvdNode corrupt = follower(cluster);
            corrupt.kill();
            corrupt.awaitEnd();
            RowCorruptor.flip(corrupt, "large/");
            cluster.start(corrupt);
            corrupt.await(
                    DEADLINE,
                    "finds the row",
                    () -> corrupt.log().contains("the store is damaged"));
            corrupt.await(
                    DEADLINE,
                    "has another member's state",
                    () -> corrupt.log().contains("this node has received sound data"));
            corrupt.awaitReady();
            assertEquals(1, corrupt.metric("quorate_scrub_mismatches_total"));
            corrupt.await(DEADLINE, "is sound", () -> corrupt.metric("quorate_state_unsound") == 0);
            writer.awaitAcknowledged(100);
            assertAlike(cluster);

            writer.stop();
            for (KvdNode node : cluster.nodes()) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
        }
    }

    /**
     * As docs/operators/when-things-break.md tells operators: of two members that differ, the third
     * says who is wrong.
     */
    @Test
    @Timeout(600)
    void aThirdMemberResolvesTheDivergenceOfTwo() throws IOException, RocksDBException {
        try (var cluster =
                LocalCluster.started(
                        "divided", 2, "--store-memtable-size", "4MiB", "--scrub-rate", "64KiB")) {
            LargeValues.write(cluster.endpoints(), "large/", WRITTEN_MIB);
            KvdNode wrong = follower(cluster);
            wrong.kill();
            wrong.awaitEnd();
            RowCorruptor.flipDigest(wrong);
            cluster.start(wrong);
            wrong.awaitReady();
            KvdNode kept = other(cluster, wrong);
            kept.await(DEADLINE, "differs", () -> kept.metric("quorate_states_divided") == 1);
            cluster.makeLeader(kept);
            kept.await(DEADLINE, "refuses writes", () -> putIsRefused(cluster));

            KvdNode third = cluster.joining("n3");
            third.awaitLive();
            cluster.changeMembers("member", "add", "--wait", third.member());
            third.await(DEADLINE, "sees a state replaced", () -> isOneReplaced(cluster));
            kept.await(DEADLINE, "is alike", () -> kept.metric("quorate_states_divided") == 0);
            kept.await(DEADLINE, "takes writes", () -> put(cluster).exitCode() == 0);
            assertAlike(cluster);
        }
    }

    @Test
    @Timeout(600)
    void aDividedPlacedGroupMovesOnlyOnceAStateIsChosen() throws IOException, RocksDBException {
        try (var cluster = LocalCluster.started("divided-placed", 3);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.awaitNewestVersion();
            client.keyspaces().createPlaced("orders", KeyspaceLimits.NONE, 2, "");
            Eventually.holds(() -> cluster.kvctl(0, "put", "--keyspace", "orders", "k", "old"));
            Placement.Group group = client.placement().status().groups().getFirst();
            KvdNode kept = cluster.node(group.replicas().getFirst());
            KvdNode wrong = cluster.node(group.replicas().getLast());
            awaitBothAlike(cluster);
            wrong.terminate();
            RowCorruptor.diverge(wrong, group.number());
            cluster.start(wrong);
            kept.await(DEADLINE, "differs", () -> kept.metric("quorate_states_divided") == 1);

            Eventually.holds(() ->
                    assertEquals("", client.placement().status().groups().getFirst().leader()));
            Eventually.holds(() -> {
                ProgramResult drain =
                        cluster.kvctl(3, "member", "drain", wrong.id(), "--wait", "--timeout=1s");
                assertTrue(drain.toString().contains("still working"), drain::toString);
            });

            Eventually.holds(
                    () -> cluster.kvctl(0, "group", "transfer-leader", "orders", kept.id()));
            cluster.kvctl(0, "member", "drain", wrong.id(), "--wait");
            Eventually.holds(() -> cluster.kvctl(0, "put", "--keyspace", "orders", "k", "new"));
            awaitBothAlike(cluster);
        }
    }

    private static void awaitBothAlike(LocalCluster cluster) {
        Eventually.holds(() -> {
            String told = cluster.kvctl(0, "digest", "--keyspace", "orders").text();
            assertEquals(2, DIGEST.matcher(told).results().count(), told);
        });
    }

    /** A member may miss a comparison between two in which both report. */
    private static boolean putIsRefused(LocalCluster cluster) {
        ProgramResult put = put(cluster);
        return put.exitCode() != 0 && put.toString().contains("states differ");
    }

    /** A refusal takes all the time that the command has. */
    private static ProgramResult put(LocalCluster cluster) {
        return InProcessKvctl.kvctl(cluster.endpoints(), "put", "key", "value", "--timeout", "2s");
    }

    /** Of the two the one that did not lead when the third was filled, as a rule the wrong one. */
    private static boolean isOneReplaced(LocalCluster cluster) {
        return cluster.nodes().stream()
                .anyMatch(node -> node.log().contains("this node has received sound data"));
    }

    private static KvdNode follower(LocalCluster cluster) {
        return other(cluster, cluster.awaitLeader());
    }

    private static KvdNode other(LocalCluster cluster, KvdNode than) {
        return cluster.nodes().stream().filter(node -> node != than).findFirst().get();
    }

    /** All three report the same digest, in a table, and in JSON. */
    private static void assertAlike(LocalCluster cluster) {
        KvdNode any = cluster.awaitLeader();
        for (var format : List.of("text", "json")) {
            any.await(DEADLINE, "hears from all three", () -> digests(cluster, format) == 3);
        }
        any.await(DEADLINE, "has compared", () -> any.metric("quorate_digest_age_seconds") < 60);
    }

    /** How many members report their digest, which must be the same. One that stalls is silent. */
    private static int digests(LocalCluster cluster, String format) {
        ProgramResult digest = cluster.kvctl(0, "digest", "-o", format);
        List<String> told =
                DIGEST.matcher(digest.text()).results().map(MatchResult::group).toList();
        assertTrue(new TreeSet<>(told).size() <= 1, digest::toString);
        return told.size();
    }
}
