package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.BudgetShare;

import org.junit.jupiter.api.Test;

import java.util.List;

class SnapshotSlotsTest {

    @Test
    void aGroupTakesItsSnapshotOnlyWhenFewOthersSendToTheMember() {
        ReplicaCluster cluster = SnapshotReplicaTest.cluster(1 << 20);
        ReplicaMember gone = SnapshotReplicaTest.leaveBehind(cluster);
        ReplicaMember leader = cluster.leader();
        BudgetShare others = leader.neighbour().transfers().to(gone.id());
        others.hold(2);
        gone.start();
        for (int i = 0; i < 500; i++) cluster.step();
        assertEquals(List.of(), leader.snapshotEvents());
        others.hold(1);
        cluster.runUntil("its turn", () -> others.capacity() == 1);
        cluster.runUntil("the end of its turn", () -> others.capacity() == 2);
        assertEquals(1, SnapshotReplicaTest.installed(gone));
    }
}
