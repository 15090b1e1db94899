package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingSession.Guarantee;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The four guarantees with R = W = 1, where quorums promise nothing. */
class RingSessionsTest extends RingFixture {

    private void beginSession(Guarantee guarantee) {
        session = new RingSession(DotSet.NONE, DotSet.NONE, EnumSet.of(guarantee));
    }

    @Test
    void aReadAsksFurtherReplicasForItsOwnWriteOrIsBehind() {
        beginSession(Guarantee.READ_YOUR_WRITES);
        cluster.cutOff(a);
        put(a, 1, "milk");
        assertRefused(RingReply.Reason.BEHIND, tryGet(b, 1));
        lose(RingMessage.Pull.class);
        assertEquals(List.of("milk"), get(b, 1));
    }

    @Test
    void aDeletedKeyDoesNotReturnToItsSession() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        delete(a, 1);
        beginSession(Guarantee.MONOTONIC_READS);
        assertEquals(List.of(), get(a, 1));
        assertRefused(RingReply.Reason.BEHIND, tryGet(b, 1));
    }

    @Test
    void aWriteWaitsUntilItsCoordinatorHasTheEarlierOnes() {
        beginSession(Guarantee.MONOTONIC_WRITES);
        cluster.cutOff(a);
        putKeys(a, 1, "first");
        assertRefused(RingReply.Reason.BEHIND, tryPut(b, 1, "second"));
        cluster.heal();
        put(b, 1, "second");
        assertEquals(List.of("second", "first"), range(b, 1));
    }

    @Test
    void readsAndWritesWaitHalfASecondAtEveryQuorumThatTheyReach() {
        session = new RingSession(DotSet.NONE, DotSet.NONE, EnumSet.allOf(Guarantee.class));
        cluster.cutOff(a);
        put(a, 1, "milk");
        for (int quorum : new int[] {1, 2}) {
            long begun = time.millis();
            assertRefused(RingReply.Reason.BEHIND, tryGet(b, quorum));
            assertEquals(500, (double) (time.millis() - begun), 20);
            begun = time.millis();
            assertRefused(RingReply.Reason.BEHIND, tryPut(b, quorum, "tea"));
            assertEquals(500, (double) (time.millis() - begun), 20);
        }
    }

    @Test
    void aFloorSupersedesNothing() {
        put(a, 3, "unread");
        beginSession(Guarantee.WRITES_FOLLOW_READS);
        found(
                call(
                        a,
                        new RingRequest.Get(
                                Bytes.utf8("other"),
                                RingRequest.RepairMode.CONFIRMED,
                                options(1))));
        put(b, 1, "tea");
        assertAllConvergeTo("tea", "unread");
    }

    @Test
    void aSessionLearnsThatItsWriteWasLost() {
        beginSession(Guarantee.READ_YOUR_WRITES);
        put(a, 3, "milk");
        cluster.cutOff(a);
        put(a, 1, "lost");
        a.wipe();
        assertAllConvergeTo("milk");
        put(a, 3, "tea");
        assertRefused(RingReply.Reason.FUTURE_FLOOR, tryGet(b, 1));
    }

    /** The row's context names a write of another key, which only the cut-off replica has. */
    @Test
    void aBackupDemandsNoWriteThatOnlyADeadReplicaHas() {
        cluster.cutOff(a);
        putKeys(a, 1, "unshared");
        Bytes context = context(a, 1);
        put(b, 2, "milk", context);
        beginSession(Guarantee.MONOTONIC_READS);
        found(readForBackup(b, 2));
        found(readForBackup(c, 1));
        get(b, 2);
        assertRefused(RingReply.Reason.BEHIND, tryGet(c, 1));
    }

    /** The acknowledged write lies behind a gap in the clocks, and is not among the rows read. */
    @Test
    void aBackupDemandsEveryWriteThatItsReplicasHave() {
        lose(RingMessage.Merge.class, RingMessage.Pull.class, RingMessage.KeepHint.class);
        putKeys(a, 1, "unshared");
        Bytes acknowledged = Bytes.utf8("acknowledged");
        cluster.loss =
                (_, to, message) ->
                        message instanceof RingMessage.Pull
                                || message instanceof RingMessage.KeepHint
                                || (message instanceof RingMessage.Merge merge
                                        && !(to == b && merge.key().equals(acknowledged)));
        putKeys(a, 2, "acknowledged");
        beginSession(Guarantee.MONOTONIC_READS);
        cluster.loss =
                (from, to, message) ->
                        from == a
                                || to == a
                                || message instanceof RingMessage.Pull
                                || (message instanceof RingMessage.Fetch && from != to);
        found(readForBackup(b, 1));
        assertEquals(1, session.read().without(session.read().base()).size());
        assertRefused(RingReply.Reason.BEHIND, readForBackup(c, 1));
        cluster.cutOff(a);
        settle();
        cluster.cutOff(c);
        found(readForBackup(c, 1));
    }

    private RingReply readForBackup(RingNode at, int r) {
        var mode = RingRequest.RepairMode.BACKGROUND_FOR_BACKUP;
        return call(at, new RingRequest.Get(CART, mode, options(r)));
    }

    @Test
    void aFloorOfAnEarlierKeyspaceIsRefused() {
        beginSession(Guarantee.READ_YOUR_WRITES);
        put(a, 3, "milk");
        settle();
        begin(3, RingLimits.defaults());
        put(a, 3, "tea");
        assertRefused(RingReply.Reason.BEHIND, tryGet(a, 1));
        settle();
        assertRefused(RingReply.Reason.FUTURE_FLOOR, tryGet(a, 1));
    }

    @Test
    void restartsDoNotMakeFloorsGrow() {
        for (int life = 0; life < 4; life++) {
            a.restart();
            settle();
            put(a, 1, "milk", context(a, 1));
        }
        assertEquals(1, session.written().runCount());
        assertEquals(3, session.read().runCount());
    }

    /** The cluster compares each message with the size by which a link would count it. */
    @Test
    void theResponseToAForwardedWriteCountsItsSession() {
        begin(4, RingLimits.defaults());
        DotSet floor = DotSet.NONE;
        for (int life = 1; life <= 1_000; life++) floor = floor.with(Dot.first(1, life));
        session = new RingSession(floor, DotSet.NONE, Set.of(Guarantee.READ_YOUR_WRITES));
        put(cluster.nodes.getLast(), 2, "milk");
        assertEquals(floor, session.read());
    }

    @Test
    void noWriteFollowsOneThatWasLost() {
        put(a, 3, "milk");
        cluster.cutOff(a);
        put(a, 1, "lost");
        a.wipe();
        assertAllConvergeTo("milk");
        put(a, 3, "tea");
        settle();

        session =
                new RingSession(
                        DotSet.NONE, session.written(), EnumSet.of(Guarantee.MONOTONIC_WRITES));

        assertRefused(RingReply.Reason.FUTURE_FLOOR, tryPut(b, 1, "sugar"));
    }
}
