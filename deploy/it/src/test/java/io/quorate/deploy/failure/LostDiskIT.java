package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.quorate.client.Consistency;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LargeValues;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RecordingWriter;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Real nodes, and a member whose disk is wiped: it forgot its votes and what it acknowledged, so it
 * counts for nothing under its old id. Under a new one it is filled by a snapshot, since the
 * others' journals do not reach back far enough.
 */
@EmbeddedNodes
class LostDiskIT {

    private static final Duration DEADLINE = Duration.ofSeconds(120);

    /** Several times what stores gather in memory and journals keep, by the flags below. */
    private static final int WRITTEN_MIB = 64;

    private static final String REFUSAL =
            "a member without its data may not come back under its old id";

    @Test
    @Timeout(600)
    void aWipedMemberIsRefusedUnderItsOldIdAndFilledByASnapshotUnderANewOne() {
        try (var cluster =
                        LocalCluster.started(
                                "lost-disk",
                                3,
                                "--journal-tail",
                                "1MiB",
                                "--store-memtable-size",
                                "4MiB",
                                "--snapshot-rate",
                                "32MiB");
                var writer = new RecordingWriter(cluster.endpoints());
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            writer.awaitAcknowledged(100);
            KvdNode leader = cluster.awaitLeader();
            List<KvdNode> followers =
                    cluster.nodes().stream().filter(node -> node != leader).toList();
            KvdNode wiped = followers.getFirst();
            KvdNode other = followers.getLast();
            awaitRecord(other, wiped);
            wiped.kill();
            wiped.awaitEnd();
            wiped.wipe();
            // It has the log, which knows the wiped one, and no memory of its own.
            assertEquals(0, other.terminate());
            other.deleteKnownPeers();
            cluster.start(other);
            other.awaitReady();
            LargeValues.write(cluster.endpoints(), "large/", WRITTEN_MIB);

            cluster.start(wiped);
            awaitRefusal(wiped, leader, other);
            assertDoesNotCountInAQuorum(wiped, leader, other);
            cluster.start(leader);
            leader.awaitReady();
            writer.awaitAcknowledged(100);
            assertEquals(0, wiped.terminate());
            wiped.wipe();

            writer.takeP99();
            writer.awaitAcknowledged(100);
            Duration before = writer.takeP99();
            KvdNode fresh = cluster.joiningOnTheDiskOf(wiped, "n4");
            cluster.changeMembers("member", "replace", wiped.id(), fresh.member());
            fresh.await(
                    DEADLINE,
                    "has installed a snapshot",
                    () -> fresh.metric("quorate_snapshot_install_duration_seconds_count") >= 1);
            Duration during = writer.takeP99();
            System.out.printf(
                    "p99 of a write: %d ms before, %d ms while a new member is filled%n",
                    before.toMillis(), during.toMillis());
            var voters = new TreeSet<>(List.of(leader.id(), other.id(), fresh.id()));
            cluster.awaitVoters(client, voters.toArray(String[]::new));
            fresh.awaitReady();
            assertFalse(fresh.log().contains("stop it"), "it is what the operator is to start");

            // Two of three are a quorum, of which the new one is now half.
            other.kill();
            other.awaitEnd();
            writer.awaitAcknowledged(100);
            cluster.start(other);
            other.awaitReady();
            writer.stop();
            for (KvdNode node : List.of(leader, other, fresh)) {
                DataAssertions.awaitRevision(node, writer.highestRevision());
                DataAssertions.assertHolds(writer, node, Consistency.EVENTUAL);
            }
        }
    }

    /** Waits until a node's log says by which data directory a member is known. */
    private static void awaitRecord(KvdNode node, KvdNode member) {
        var record = Pattern.compile("members .*\\b" + member.id() + "=\\S+ VOTER [0-9a-f]{16}");
        node.await(DEADLINE, "knows its peers", () -> record.matcher(node.log()).find());
    }

    /** Both sides say why, each in its own log. */
    private static void awaitRefusal(KvdNode wiped, KvdNode... others) {
        wiped.awaitLive();
        wiped.await(DEADLINE, "is told why", () -> wiped.log().contains(REFUSAL));
        for (KvdNode other : others) {
            String line = "hello from '" + wiped.id() + "' refused: ";
            other.await(
                    DEADLINE,
                    "refuses " + wiped.id(),
                    () -> other.log().lines().anyMatch(it -> isRefusal(it, line)));
        }
        assertFalse(wiped.isReady());
        ProgramResult groups =
                InProcessKvctl.kvctl(wiped.clientAddress(), "group", "list", "--timeout", "2s");
        assertEquals(3, groups.exitCode(), groups::toString);
        assertSendsEtcdClientsAway(wiped);
    }

    /** Only this error makes etcd's Go client repeat a write at another member. */
    private static void assertSendsEtcdClientsAway(KvdNode wiped) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(wiped.clientAddress()).usePlaintext().build();
        try {
            var put = Etcd.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
            var kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE);
            var refusal = assertThrows(StatusRuntimeException.class, () -> kv.put(put));
            assertEquals("there is no connection available", refusal.getStatus().getDescription());
        } finally {
            channel.shutdownNow();
        }
    }

    private static boolean isRefusal(String logged, String hello) {
        return logged.contains(hello) && logged.contains(REFUSAL);
    }

    /** With the leader gone, a second vote would elect, and a second disk would commit. */
    private static void assertDoesNotCountInAQuorum(KvdNode wiped, KvdNode leader, KvdNode other) {
        leader.kill();
        leader.awaitEnd();
        ProgramResult put =
                InProcessKvctl.kvctl(
                        other.clientAddress() + "," + wiped.clientAddress(),
                        "put",
                        "two-of-three",
                        "are no quorum if one forgot",
                        "--timeout",
                        "6s");
        assertTrue(put.exitCode() == 3 || put.exitCode() == 4, put::toString);
        assertFalse(other.leads());
        assertFalse(wiped.leads());
    }
}
