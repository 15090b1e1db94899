package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.TxnWorkload;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MultiTxn;
import io.quorate.client.NotDoneException;
import io.quorate.client.Placement;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.deploy.harness.WithTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** A cluster with placed groups grows, loses a node and drains another, under checked load. */
@Timeout(480)
@EmbeddedNodes
@WithTls
class ScaleOutIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final List<String> KEYSPACES = List.of("a", "b", "c", "d");

    private final TxnWorkload transfers = new TxnWorkload(KEYSPACES, "txn/", 4);
    private final Map<String, RecordingWriter> writers = new TreeMap<>();
    private final AtomicBoolean isStopped = new AtomicBoolean();

    @Test
    void replicasFollowTheMembersAndNothingIsLost() {
        String backup =
                Distribution.freshDirectory("scale-out-backup").resolve("backup").toString();
        try (var cluster = LocalCluster.started("scale-out", 3, "--repair-after", "5s");
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            for (String name : KEYSPACES) {
                String engine = name.equals("b") ? "paxos" : "raft";
                client.keyspaces().createPlaced(name, KeyspaceLimits.NONE, 3, engine);
                writers.put(
                        name,
                        new RecordingWriter(
                                LongTimeoutClient.of(cluster.endpoints()).keyspace(name), 1));
            }
            Eventually.holds(() -> transfers.accounts().open(client));
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> transfer(client), Thread::startVirtualThread);
            try {
                grow(cluster, client);
                requireAnyMemberServes(cluster, client);
                Eventually.holds(
                        () -> cluster.kvctl(0, "snapshot", "save", backup, "--timeout", "30s"));
                shrink(cluster, client);
            } finally {
                isStopped.set(true);
                writers.values().forEach(RecordingWriter::close);
            }
            load.join();

            for (Placement.Group group : client.placement().status().groups()) {
                var writer = Map.of(group.keyspace(), writers.get(group.keyspace()));
                group.replicas()
                        .forEach(id -> DataAssertions.assertHolds(writer, cluster.node(id)));
            }
            List<Finding> findings = transfers.check(client);
            assertTrue(Finding.worst(findings).holds(), findings::toString);
            Eventually.holds(() -> cluster.kvctl(0, "digest"));
            Eventually.holds(() -> cluster.kvctl(0, "health"));
            Eventually.holds(
                    () ->
                            assertEquals(
                                    "",
                                    cluster.kvctl(0, "transactions", "list", "-o", "json").text()));
        }
        restore(backup);
    }

    private void transfer(KvClient client) {
        var random = new SplittableRandom(1);
        while (!isStopped.get()) {
            transfers.work(client, 1, random);
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    private void grow(LocalCluster cluster, KvClient client) {
        for (String id : List.of("n4", "n5", "n6")) cluster.joining(id);
        cluster.changeMembers(
                "member",
                "add",
                "--learner",
                cluster.node("n4").member(),
                cluster.node("n5").member(),
                cluster.node("n6").member());
        awaitRest(
                cluster,
                client,
                "two replicas on each of six members",
                status ->
                        status.members().size() == 6
                                && status.members().stream()
                                        .allMatch(its -> status.groupsOn(its.id()).size() == 2));

        // Balance does not need groups that share no node, so the test makes two.
        client.placement().pause();
        Placement.Status status = awaitRest(cluster, client, "no move", _ -> true);
        List<String> taken = status.groups().getFirst().replicas();
        Placement.Group other = status.groups().getLast();
        var free = new ArrayList<>(status.members().stream().map(Placement.Member::id).toList());
        free.removeAll(taken);
        free.removeAll(other.replicas());
        for (String shared : other.replicas()) {
            if (taken.contains(shared))
                cluster.kvctl(
                        0,
                        "group",
                        "move",
                        other.keyspace(),
                        shared,
                        free.removeFirst(),
                        "--wait",
                        "--timeout",
                        "1m");
        }
        awaitRest(
                cluster,
                client,
                "two groups without a common member",
                now -> Collections.disjoint(taken, now.groups().getLast().replicas()));
    }

    /** A member that lacks a group forwards its calls, or redirects them. */
    private static void requireAnyMemberServes(LocalCluster cluster, KvClient client) {
        Bytes key = Bytes.utf8("where");
        for (String name : List.of("a", "d")) {
            KvClient there = client.exactlyOnce().keyspace(name);
            long revision = there.put(key, Bytes.utf8(name)).header().revision();
            for (KvdNode node : cluster.nodes()) {
                try (var one = LongTimeoutClient.of(node.clientAddress());
                        var watch = one.keyspace(name).watch(WatchQuery.key(key).from(revision))) {
                    assertEquals(revision, firstChange(watch));
                    assertEquals(
                            Optional.of(Bytes.utf8(name)),
                            one.keyspace(name).get(key).kv().map(KeyValue::value));
                }
            }
            there.delete(key);
        }
    }

    private static long firstChange(Watch watch) {
        while (true) {
            WatchUpdate update = watch.next();
            if (!update.changes().isEmpty()) return update.revision();
        }
    }

    private static void commitInSixteenGroups(KvClient client) {
        Bytes key = Bytes.utf8("wide");
        Txn put = Txn.when().then(Txn.put(key, key));
        var names = new ArrayList<>(KEYSPACES);
        MultiTxn txn = MultiTxn.in(names.getFirst(), put);
        while (names.size() < 16) {
            names.add("wide" + names.size());
            client.keyspaces().createPlaced(names.getLast(), KeyspaceLimits.NONE, 3, "");
        }
        for (String name : names.subList(1, names.size())) txn = txn.and(name, put);
        MultiTxn whole = txn;
        Eventually.holds(() -> assertTrue(isCommitted(client, whole)));
        for (String name : names)
            assertEquals(
                    Optional.of(key), client.keyspace(name).get(key).kv().map(KeyValue::value));
    }

    /** A transaction may be aborted while the planner moves a leader. */
    private static boolean isCommitted(KvClient client, MultiTxn txn) {
        try {
            return client.exactlyOnce().txn(txn).succeeded();
        } catch (NotDoneException aborted) {
            return false;
        }
    }

    private void shrink(LocalCluster cluster, KvClient client) {
        client.placement().resume();
        cluster.node("n4").kill();
        awaitRest(
                cluster,
                client,
                "no replica on the dead n4",
                status -> status.groupsOn("n4").isEmpty());
        cluster.changeMembers("member", "remove", "n4");

        Eventually.refused(
                "member drain",
                () -> InProcessKvctl.kvctl(cluster.endpoints(), "member", "remove", "n5"));
        Eventually.holds(() -> cluster.kvctl(0, "member", "drain", "n5", "--wait"));
        awaitRest(
                cluster,
                client,
                "no replica on the drained n5",
                status -> status.groupsOn("n5").isEmpty());
        Eventually.holds(() -> assertEquals(1, cluster.node("n5").metric("quorate_groups_held")));
    }

    /** Waits until a condition holds with three copies and no move, and the load gets through. */
    private Placement.Status awaitRest(
            LocalCluster cluster,
            KvClient client,
            String what,
            Predicate<Placement.Status> condition) {
        var seen = new AtomicReference<Placement.Status>();
        cluster.node("n1")
                .await(
                        DEADLINE,
                        "shows " + what,
                        () -> {
                            try {
                                seen.set(client.placement().status());
                            } catch (KvException why) {
                                if (why.reason().mayPass()) return false;
                                throw why;
                            }
                            return condition.test(seen.get())
                                    && seen.get().groups().stream()
                                            .allMatch(
                                                    its ->
                                                            its.move().isEmpty()
                                                                    && its.replicas().size() == 3);
                        });
        writers.values().forEach(writer -> writer.awaitAcknowledged(3));
        long before = transfers.transfers();
        cluster.node("n1")
                .await(DEADLINE, "commits transfers", () -> transfers.transfers() > before + 3);
        return seen.get();
    }

    private void restore(String backup) {
        try (var cluster = LocalCluster.of("scale-out-restored", 4);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.nodes().forEach(node -> cluster.start(node, "--restore-from", backup));
            cluster.nodes().forEach(KvdNode::awaitReady);
            cluster.node("n1").await(DEADLINE, "has the accounts' sum", () -> hasSum(client));
            Placement.Status status = client.placement().status();
            for (Placement.Member member : status.members())
                assertEquals(3, status.groupsOn(member.id()).size(), status::toString);
            commitInSixteenGroups(client);
        }
    }

    private boolean hasSum(KvClient client) {
        try {
            assertEquals(transfers.accounts().sum(), transfers.accounts().audit(client));
            return true;
        } catch (KvException notYet) {
            return false;
        }
    }
}
