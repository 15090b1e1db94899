package io.quorate.replica;

import static io.quorate.replica.SnapshotReplicaTest.assertEqualStates;
import static io.quorate.replica.SnapshotReplicaTest.cluster;
import static io.quorate.replica.SnapshotReplicaTest.installed;
import static io.quorate.replica.SnapshotReplicaTest.leaveBehind;
import static io.quorate.replica.SnapshotReplicaTest.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.replica.snapshot.SnapshotEvent;

import org.junit.jupiter.api.Test;

/** How much of the journal is retained for members that lag, and for those that get a snapshot. */
class JournalRetentionReplicaTest {

    /** Pitfall 71: compaction does not outrun a snapshot's receiver. */
    @Test
    void theJournalIsRetainedForASnapshotReceiver() {
        ReplicaCluster cluster = cluster(60_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        write(cluster, "b", 400);
        cluster.runUntil("an install", () -> installed(late) > 0);
        assertEqualStates(cluster, "first", "a599", "b399");
        assertEquals(1, installed(late), "one was enough");
    }

    /**
     * Otherwise the next snapshot would follow the last for as long as anybody writes: the journal
     * has moved on while the first was installed.
     */
    @Test
    void theJournalIsRetainedUntilTheReceiverHasCaughtUp() {
        ReplicaCluster cluster = cluster(60_000);
        ReplicaMember late = leaveBehind(cluster);
        boolean[] isHeldUp = {true};
        cluster.disturb(message ->
                isHeldUp[0]
                                && message instanceof AppendEntries next
                                && !next.entries().isEmpty()
                                && next.prevLog().index() == installedIndex(late)
                        ? ReplicaCluster.Fate.LOST
                        : ReplicaCluster.Fate.IN_TIME);
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        write(cluster, "b", 100);
        cluster.runUntil("an install", () -> installed(late) > 0);
        write(cluster, "c", 800);
        cluster.run(100);
        isHeldUp[0] = false;
        assertEqualStates(cluster, "first", "a599", "b99", "c799");
        assertEquals(1, installed(late), "one was enough");
        write(cluster, "d", 800);
        long kept = cluster.leader().status().appliedIndex() - cluster.leader().releasedIndex();
        assertTrue(kept < 1_000, () -> "it keeps " + kept + " entries for nobody");
    }

    private static long installedIndex(ReplicaMember member) {
        return member.snapshotEvents().stream()
                .filter(event -> event instanceof SnapshotEvent.Installed)
                .mapToLong(event -> ((SnapshotEvent.Installed) event).index())
                .findFirst()
                .orElse(-1);
    }

    /** But it does not wait without a bound: another snapshot is cheaper than a full disk. */
    @Test
    void retentionForAReceiverIsBounded() {
        ReplicaCluster cluster = cluster(1_000);
        ReplicaMember late = leaveBehind(cluster);
        late.start();
        cluster.runUntil("an offer", () -> !late.snapshotEvents().isEmpty());
        long released = cluster.leader().releasedIndex();
        write(cluster, "b", 2_000);
        cluster.run(100);
        assertTrue(cluster.leader().releasedIndex() > released + 100);
    }

    /** The disk of a dead member's peers does not fill. */
    @Test
    void journalsKeepATailAndNoMoreForAMemberThatIsGone() {
        ReplicaCluster cluster = cluster(10_000_000);
        ReplicaMember gone = leaveBehind(cluster);
        write(cluster, "b", 2_000);
        cluster.run(100);
        for (ReplicaMember member : cluster.members()) {
            if (member == gone) continue;
            long kept = member.status().appliedIndex() - member.releasedIndex();
            assertTrue(kept < 400, member.id() + " keeps " + kept + " entries");
            assertTrue(kept > 100, member.id() + " keeps " + kept + " entries");
        }
    }
}
