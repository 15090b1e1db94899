package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.replica.ReplicaCluster.Fate;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotMessage;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The leader is in another site than a member that needs a snapshot, and than its neighbour. */
class NearbySnapshotTest {

    private final ReplicaCluster cluster = SnapshotReplicaTest.cluster(1 << 20);
    private ReplicaMember leader;
    private ReplicaMember lagging;
    private ReplicaMember neighbour;

    @BeforeEach
    void placeInSites() {
        lagging = SnapshotReplicaTest.leaveBehind(cluster);
        leader = cluster.leader();
        neighbour =
                cluster.members().stream()
                        .filter(it -> it != leader && it != lagging)
                        .findAny()
                        .orElseThrow();
        cluster.settle();
        startLagging();
    }

    private void startLagging() {
        lagging.start();
        List<NodeId> west = List.of(lagging.id(), neighbour.id());
        for (ReplicaMember member : List.of(lagging, neighbour)) {
            member.follow(
                    new SiteStatus(
                            member.id(),
                            west,
                            Map.of(leader.id(), "east"),
                            0,
                            Optional.empty(),
                            false));
        }
    }

    @Test
    void aNeighbourThatIsSlowToTakeItsSnapshotIsWaitedFor() {
        neighbour.holdStateWork();
        cluster.run(20_000);
        neighbour.releaseStateWork();

        assertInstallsFrom(neighbour);
    }

    @Test
    void aNeighbourThatStillSendsOtherGroupsIsWaitedFor() {
        var otherGroups = neighbour.neighbour().transfers().to(lagging.id());
        otherGroups.hold(2);
        cluster.run(20_000);
        otherGroups.hold(0);

        assertInstallsFrom(neighbour);
    }

    @Test
    void aNeighbourThatNeverFinishesIsGivenUp() {
        neighbour.holdStateWork();

        assertInstallsFrom(leader);
    }

    @Test
    void aNeighbourThatDiesIsGivenUpSooner() {
        neighbour.holdStateWork();
        cluster.run(5_000);
        neighbour.crash();
        cluster.run(12_000);

        assertEquals(List.of(leader.id()), sources());
    }

    @Test
    void aNeighbourThatHasYetToApplyTheLastEntriesIsWaitedFor() {
        lagging.crash();
        neighbour.stallStore(true);
        cluster.putUntilDone("unapplied", "value");
        startLagging();
        cluster.run(3_000);
        neighbour.stallStore(false);

        assertInstallsFrom(neighbour);
    }

    @Test
    void aNeighbourThatCannotTakeASnapshotIsGivenUpSooner() {
        neighbour.states().fill(true);
        cluster.run(12_000);

        assertEquals(List.of(leader.id()), sources());
    }

    @Test
    void aDistantTransferResumesWithoutASecondLongWait() {
        neighbour.holdStateWork();
        awaitTransfer();
        cluster.disturb(message -> message instanceof SnapshotMessage ? Fate.LOST : Fate.IN_TIME);
        cluster.run(11_000);
        cluster.disturb(_ -> Fate.IN_TIME);
        cluster.run(5_000);

        assertEquals(List.of(leader.id()), sources());
    }

    @Test
    void aNeighbourThatPausesKeepsItsTransfer() {
        awaitTransfer();
        neighbour.holdStateWork();
        cluster.run(6_000);
        neighbour.releaseStateWork();

        assertInstallsFrom(neighbour);
    }

    @Test
    void aNeighbourThatHangsLosesItsTransfer() {
        awaitTransfer();
        neighbour.holdStateWork();

        assertInstallsFrom(leader);
    }

    private void awaitTransfer() {
        cluster.runUntil(
                "a transfer",
                () ->
                        lagging.snapshotEvents().stream()
                                .anyMatch(SnapshotEvent.ReceivingBegan.class::isInstance));
    }

    private void assertInstallsFrom(ReplicaMember source) {
        cluster.runUntil("an installed snapshot", () -> !sources().isEmpty());
        SnapshotReplicaTest.assertEqualStates(cluster, "a");
        assertEquals(List.of(source.id()), sources());
    }

    private List<NodeId> sources() {
        return lagging.snapshotEvents().stream()
                .filter(SnapshotEvent.Installed.class::isInstance)
                .map(event -> ((SnapshotEvent.Installed) event).from())
                .toList();
    }
}
