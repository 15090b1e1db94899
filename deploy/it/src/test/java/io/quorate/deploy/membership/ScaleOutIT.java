package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.TxnWorkload;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Placement;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A cluster with placed groups grows, loses a node and drains another, under checked load. With
 * {@code -Dscale.alone=true}, nothing else runs, so no transaction may fail without a fault.
 */
@Timeout(480)
@EmbeddedNodes
@WithTls
class ScaleOutIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final List<String> KEYSPACES = List.of("a", "b", "c", "d");

    /** In how many groups the wide transfers write, in turn. */
    private static final List<Integer> WIDTHS = List.of(2, 3, 16);

    private final TxnWorkload transfers = new TxnWorkload(KEYSPACES, "txn/", 4);

    /** From six nodes on, it has two groups that share no node, and fourteen others. */
    private final TxnWorkload wide =
            new TxnWorkload(
                    IntStream.range(0, 16).mapToObj(ScaleOutIT::keyspace).toList(), "wide/", 1);

    private final Queue<KvException> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean isWide;
    private volatile boolean hasFault;
    private final Map<String, RecordingWriter> writers = new TreeMap<>();
    private final AtomicLong wideTransfers = new AtomicLong();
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
            for (int i = KEYSPACES.size(); i < 14; i++) create(client, i);
            Eventually.holds(() -> transfers.accounts().open(client));
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> transfer(client), Thread::startVirtualThread);
            try {
                grow(cluster, client);
                requireAnyMemberServes(cluster, client);
                Eventually.holds(() ->
                        cluster.kvctl(
                                0, "snapshot", "save", "--directory", backup, "--timeout", "30s"));
                shrink(cluster, client);
            } finally {
                isStopped.set(true);
                writers.values().forEach(RecordingWriter::close);
            }
            load.join();

            assertEquals(wide.accounts().sum(), wide.accounts().audit(client));
            for (Placement.Group group :
                    client.placement().status().groups().subList(0, KEYSPACES.size())) {
                var writer = Map.of(group.keyspace(), writers.get(group.keyspace()));
                group.replicas()
                        .forEach(id -> DataAssertions.assertHolds(writer, cluster.node(id)));
            }
            List<Finding> findings = transfers.check(client);
            assertTrue(Finding.worst(findings).holds(), findings::toString);
            Eventually.holds(() -> cluster.kvctl(0, "digest"));
            Eventually.holds(() -> cluster.kvctl(0, "health"));
            Eventually.holds(() ->
                    assertEquals(
                            "", cluster.kvctl(0, "transactions", "list", "-o", "json").text()));
        }
        restore(backup);
    }

    private static String keyspace(int index) {
        return index < KEYSPACES.size() ? KEYSPACES.get(index) : "k" + index;
    }

    private static void create(KvClient client, int index) {
        client.keyspaces().createPlaced(keyspace(index), KeyspaceLimits.NONE, 3, "");
    }

    private void transfer(KvClient client) {
        var random = new SplittableRandom(1);
        for (int round = 0; !isStopped.get(); round++) {
            boolean hadFault = hasFault;
            try {
                transfers.work(client, 1, random);
                if (isWide) {
                    wide.accounts().transfer(client, WIDTHS.get(round % WIDTHS.size()) - 1, random);
                    wideTransfers.incrementAndGet();
                }
            } catch (KvException why) {
                if (!hadFault && !hasFault) failures.add(why);
            }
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
                "seven replicas on each of six members",
                status ->
                        status.members().size() == 6
                                && status.members().stream()
                                        .allMatch(its -> status.groupsOn(its.id()).size() == 7));

        create(client, 14);
        create(client, 15);
        List<Placement.Group> last = client.placement().status().groups().subList(14, 16);
        assertTrue(
                Collections.disjoint(last.getFirst().replicas(), last.getLast().replicas()),
                last::toString);
        Eventually.holds(() -> wide.accounts().open(client));
        isWide = true;
        awaitRest(cluster, client, "wide transfers", _ -> true);
    }

    /** A member that lacks a group forwards its calls, or redirects them. */
    private static void requireAnyMemberServes(LocalCluster cluster, KvClient client) {
        Bytes key = Bytes.utf8("where");
        for (String name : List.of(keyspace(14), keyspace(15))) {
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
            Eventually.holds(() -> assertReadsAreSpread(cluster, name, key));
            there.delete(key);
        }
    }

    /** Members without a replica do not send all reads to the leader. */
    private static void assertReadsAreSpread(LocalCluster cluster, String name, Bytes key) {
        Set<String> readers = new TreeSet<>();
        for (KvdNode node : cluster.nodes()) {
            try (var one = LongTimeoutClient.of(node.clientAddress())) {
                KvClient local =
                        one.with(one.options().withConsistency(Consistency.EVENTUAL))
                                .keyspace(name);
                String reader = local.get(key).header().node();
                if (!reader.equals(node.id())) readers.add(reader);
            }
        }
        assertTrue(readers.size() > 1, readers::toString);
    }

    private static long firstChange(Watch watch) {
        while (true) {
            WatchUpdate update = watch.next();
            if (!update.changes().isEmpty()) return update.revision();
        }
    }

    private void shrink(LocalCluster cluster, KvClient client) {
        assertNoAbortsIfAlone(cluster, 0);
        hasFault = true;
        cluster.node("n4").kill();
        awaitRest(
                cluster,
                client,
                "no replica on the dead n4",
                status -> status.groupsOn("n4").isEmpty());
        cluster.changeMembers("member", "remove", "n4");
        hasFault = false;
        double aborts = aborts(cluster);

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
        assertNoAbortsIfAlone(cluster, aborts);
    }

    /** The client repeats an aborted transaction, so only the nodes can tell of a timeout. */
    private static double aborts(LocalCluster cluster) {
        return cluster.nodes().stream()
                .filter(KvdNode::isAlive)
                .mapToDouble(node -> node.metric("quorate_transactions_aborted_total"))
                .sum();
    }

    private void assertNoAbortsIfAlone(LocalCluster cluster, double before) {
        if (!Boolean.getBoolean("scale.alone")) return;
        assertEquals(List.of(), List.copyOf(failures));
        assertEquals(before, aborts(cluster), "aborted transactions");
    }

    /** Waits until a condition holds with three copies and no move, and the load gets through. */
    private void awaitRest(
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
                                            .allMatch(its ->
                                                    its.move().isEmpty()
                                                            && its.replicas().size() == 3);
                        });
        writers.values().forEach(writer -> writer.awaitAcknowledged(3));
        long before = transfers.transfers();
        cluster.node("n1")
                .await(DEADLINE, "commits transfers", () -> transfers.transfers() > before + 3);
        long wideBefore = wideTransfers.get();
        cluster.node("n1")
                .await(
                        DEADLINE,
                        "commits wide transfers",
                        () -> !isWide || wideTransfers.get() > wideBefore + WIDTHS.size());
    }

    private void restore(String backup) {
        try (var cluster = LocalCluster.of("scale-out-restored", 4);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.nodes().forEach(node -> cluster.start(node, "--restore-from", backup));
            cluster.nodes().forEach(KvdNode::awaitReady);
            cluster.node("n1").await(DEADLINE, "has the accounts' sum", () -> hasSum(client));
            Placement.Status status = client.placement().status();
            for (Placement.Member member : status.members())
                assertEquals(12, status.groupsOn(member.id()).size(), status::toString);
        }
    }

    private boolean hasSum(KvClient client) {
        try {
            assertEquals(transfers.accounts().sum(), transfers.accounts().audit(client));
            assertEquals(wide.accounts().sum(), wide.accounts().audit(client));
            return true;
        } catch (KvException notYet) {
            return false;
        }
    }
}
