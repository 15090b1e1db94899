package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.watch.RecordingSink;
import io.quorate.replica.watch.WatchEnd;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Only a healthy member is made leader, whoever chooses the leader. */
final class HealthyLeaderTest {

    private static final Map<ReplicaHealth, ReplicaInput> TROUBLES =
            Map.of(
                    ReplicaHealth.DISK_FULL, new ReplicaInput.JournalSpace(false),
                    ReplicaHealth.DISK_STALLED, new ReplicaInput.DiskStall(true),
                    ReplicaHealth.STOPPING, new ReplicaInput.Drain());

    static ReplicaCluster.Engines engines(EngineKind kind) {
        return switch (kind) {
            case RAFT -> new RaftReplicaTest()::engine;
            case PAXOS -> new PaxosReplicaTest()::engine;
        };
    }

    private static ReplicaCluster cluster(EngineKind kind) {
        var cluster = new ReplicaCluster(3, ReplicaLimits.defaults(), engines(kind));
        cluster.upgradeVersion();
        cluster.putUntilDone("warm", "up");
        cluster.settle();
        return cluster;
    }

    private static List<ReplicaMember> followers(ReplicaCluster cluster) {
        ReplicaMember leader = cluster.leader();
        return cluster.members().stream().filter(member -> member != leader).toList();
    }

    static RecordedChange transfer(ReplicaCluster cluster, Optional<NodeId> to) {
        var record = new RecordedChange();
        cluster.leader().post(new ReplicaInput.Transfer(to, record));
        cluster.runUntil("an answer", record::isComplete);
        return record;
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerWhoseDiskHangsSendsReadersElsewhereAtOnce(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        ReplicaMember follower = followers(cluster).getFirst();
        follower.post(new ReplicaInput.DiskStall(true));
        RecordedRead latest = ReplicaContract.read(follower, ReplicaInput.ReadLevel.LINEARIZABLE);
        RecordedRead local = ReplicaContract.read(follower, ReplicaInput.ReadLevel.EVENTUAL);
        cluster.runUntil("answers", () -> latest.isComplete() && local.isComplete());
        assertEquals(Optional.of(new Failure.DiskStalled()), latest.failure());
        assertEquals(Optional.empty(), local.failure());

        follower.post(new ReplicaInput.DiskStall(false));
        RecordedRead later = ReplicaContract.read(follower, ReplicaInput.ReadLevel.LINEARIZABLE);
        cluster.runUntil("an answer", later::isComplete);
        assertEquals(Optional.empty(), later.failure());
    }

    @ParameterizedTest
    @EnumSource
    void aFollowerEndsItsWatchesOnceItsFullDiskHoldsItBack(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        ReplicaMember follower = followers(cluster).getFirst();
        var sink = new RecordingSink(100);
        var key = WatchSelector.allOf(KeySpan.ofKey(Keyspaces.DEFAULT, Bytes.utf8("k")));
        assertTrue(follower.watches().open(key, 0, Long.MAX_VALUE / 2, sink).isPresent());
        follower.post(new ReplicaInput.JournalSpace(false));
        cluster.putUntilDone("k", "applied");
        cluster.run(6_000);
        assertEquals(Optional.empty(), sink.end());

        follower.stallStore(true);
        cluster.putUntilDone("k", "not applied");
        cluster.run(6_000);
        assertEquals(Optional.of(new WatchEnd.NoLeader()), sink.end());
    }

    @ParameterizedTest
    @EnumSource
    void aTransferToAnUnhealthyMemberFailsWithTheReason(EngineKind kind) {
        TROUBLES.forEach((health, trouble) -> {
            ReplicaCluster cluster = cluster(kind);
            ReplicaMember unfit = followers(cluster).getFirst();
            unfit.post(trouble);
            cluster.run(10_000);
            assertEquals(
                    Optional.of(new Failure.UnhealthyTransferee(unfit.id(), health)),
                    transfer(cluster, Optional.of(unfit.id())).failure());
        });
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderSkipsAnUnhealthyTransfereeUntilItRecovers(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        ReplicaMember full = followers(cluster).getFirst();
        full.post(new ReplicaInput.JournalSpace(false));
        for (int i = 0; i < 4; i++) {
            cluster.run(500);
            assertTrue(transfer(cluster, Optional.empty()).isDone());
            assertTrue(cluster.leader() != full);
        }
        full.post(new ReplicaInput.JournalSpace(true));
        cluster.run(10);
        assertTrue(transfer(cluster, Optional.of(full.id())).isDone());
    }

    @ParameterizedTest
    @EnumSource
    void anUnhealthyMemberLeavesAnElectionToAHealthyOne(EngineKind kind) {
        for (int unfit = 0; unfit < 2; unfit++) {
            ReplicaCluster cluster = cluster(kind);
            List<ReplicaMember> followers = followers(cluster);
            followers.get(unfit).post(new ReplicaInput.JournalSpace(false));
            cluster.run(500);
            cluster.leader().crash();
            assertSame(followers.get(1 - unfit), cluster.leader());
        }
    }

    @Test
    void anUnhealthyMemberCampaignsIfNoOtherCanWin() {
        ReplicaCluster cluster = cluster(EngineKind.RAFT);
        ReplicaMember full = followers(cluster).getFirst();
        ReplicaMember behind = followers(cluster).getLast();
        behind.crash();
        cluster.putUntilDone("only", "on two");
        full.post(new ReplicaInput.JournalSpace(false));
        cluster.leader().crash();
        behind.start();
        assertSame(full, cluster.leader());
    }

    @ParameterizedTest
    @EnumSource
    void ifAllAreUnhealthyTheLeaderStays(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        long term = cluster.leader().status().engine().round();
        cluster.members().forEach(member -> member.post(new ReplicaInput.JournalSpace(false)));
        cluster.run(20_000);
        assertEquals(term, cluster.leader().status().engine().round());
    }

    @ParameterizedTest
    @EnumSource
    void ifAllDisksAreFullTheOperatorCanChooseALeaderWithSpaceToCompact(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        ReplicaMember chosen = followers(cluster).getFirst();
        cluster.leader().liveStore().leaveFree(0);
        chosen.liveStore().leaveFree(1 << 20);
        cluster.members().forEach(member -> member.post(new ReplicaInput.JournalSpace(false)));
        cluster.run(2_000);
        assertEquals(Optional.of(new Failure.NoSpace()), compact(cluster).failure());

        assertTrue(transfer(cluster, Optional.of(chosen.id())).isDone());
        cluster.run(20_000);

        assertSame(chosen, cluster.leader());
        assertEquals(Optional.empty(), compact(cluster).failure());
    }

    @ParameterizedTest
    @EnumSource
    void aVoterThatIsDownDoesNotPreventThatChoice(EngineKind kind) {
        ReplicaCluster cluster = cluster(kind);
        ReplicaMember leader = cluster.leader();
        ReplicaMember chosen = followers(cluster).getFirst();
        ReplicaMember down = followers(cluster).getLast();
        down.crash();
        for (ReplicaMember member : List.of(leader, chosen)) {
            member.post(new ReplicaInput.PeerClosed(down.id()));
            member.post(new ReplicaInput.JournalSpace(false));
        }
        cluster.run(2_000);

        assertEquals(Optional.empty(), transfer(cluster, Optional.of(chosen.id())).failure());
        cluster.run(20_000);
        assertSame(chosen, cluster.leader());
    }

    private static RecordedWrite compact(ReplicaCluster cluster) {
        return cluster.write(new Command.Compact(1));
    }

    @Test
    void aMemberOfAnOlderReleaseIsSentNoReport() {
        ReplicaCluster cluster =
                new ReplicaCluster(3, ReplicaLimits.defaults(), engines(EngineKind.RAFT));
        List<PeerMessage> reports = new ArrayList<>();
        cluster.disturb(message -> {
            if (message instanceof ReplicaHealth.Report) reports.add(message);
            return ReplicaCluster.Fate.IN_TIME;
        });
        ReplicaMember full = followers(cluster).getFirst();
        for (ReplicaMember peer : cluster.members()) {
            full.post(new ReplicaInput.PeerConnected(peer.id(), 1, ClusterVersion.WITH_GROUPS));
        }
        full.post(new ReplicaInput.JournalSpace(false));
        cluster.run(2_000);
        assertEquals(List.of(), reports);
    }
}
