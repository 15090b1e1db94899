package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One replica that cannot work fails no write with W = 2. */
class RingAvailabilityTest extends RingFixture {

    private final RingNode outside;

    RingAvailabilityTest() {
        begin(4, RingLimits.defaults());
        outside = cluster.nodes.getLast();
    }

    @Test
    void aWriteThatAHungDiskHasTakenIsDoneByTheOthers() {
        var seen = put(a, 3, "milk");
        a.isJournalStalled = true;
        RingReply.Receipt receipt = done(call(a, write(2, CART, "tea", seen)));
        assertEquals(List.of(b.id, c.id), receipt.replicas().stream().sorted().toList());
        a.restart();
        a.clearFaults();
        time.advance(10);
        put(a, 3, "eggs");
        assertAllConvergeTo("eggs", "tea");
    }

    @Test
    void theFirstWriteOfAnIncarnationIsDoneByTheOthersToo() {
        time.advance(1_000);
        a.isJournalStalled = true;
        put(a, 2, "milk");
        a.restart();
        a.clearFaults();
        time.advance(10);
        put(a, 3, "tea");
        assertAllConvergeTo("milk", "tea");
    }

    @Test
    void noDotLeavesThatARestartInTheSameSecondWouldGiveAgain() {
        a.isJournalStalled = true;
        a.call(write(2, CART, "milk", BLIND), _ -> {});
        time.advance(600);
        a.restart();
        a.clearFaults();
        time.advance(10);
        put(a, 3, "tea");
        assertAllConvergeTo("tea");
    }

    @Test
    void aSlowDiskStillCountsOnceItHasTheWrite() {
        put(a, 3, "milk");
        a.isJournalStalled = true;
        time.at(time.nanos() + 600_000_000, a::clearFaults);
        assertEquals(3, done(tryPut(a, 3, "tea")).replicas().size());
    }

    @Test
    void aWriteThatNoDiskHasGivesNoContext() {
        put(a, 3, "milk");
        a.isJournalStalled = true;
        cluster.cutOff(a);
        var unknown = assertInstanceOf(RingReply.Unknown.class, tryPut(a, 2, "tea"));
        assertEquals(Optional.empty(), unknown.receipt());
    }

    @Test
    void aReplicaThatKnowsItsDiskToHangLetsOthersCoordinate() {
        a.isJournalStalled = true;
        a.post(new ReplicaInput.DiskStall(true));
        for (RingNode at : List.of(a, outside))
            assertFalse(done(tryPut(at, 2, "milk")).replicas().contains(a.id));
        a.clearFaults();
        a.post(new ReplicaInput.DiskStall(false));
        assertEquals(List.of(a.id), done(tryPut(a, 1, "tea")).replicas());
    }

    @Test
    void theRefusalNamesTheDiskIfNoReplicaCanWrite() {
        a.post(new ReplicaInput.DiskStall(true));
        b.post(new ReplicaInput.Drain());
        c.post(new ReplicaInput.Drain());
        time.advance(10);
        var refused = assertInstanceOf(RingReply.Refused.class, tryPut(a, 1, "milk"));
        assertEquals("the replica's disk hangs", refused.why());
    }

    @Test
    void noWriteIsForwardedToAReplicaThatIsSilent() {
        a.isPaused = true;
        put(outside, 2, "milk");
        cluster.cutOff(outside);
        time.advance(200);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryPut(outside, 2, "tea"));
        a.clearFaults();
        assertAllConvergeTo("milk");
    }

    @Test
    void aStopWaitsForTheWritesOfOtherMembersAndRefusesNewOnes() {
        List<RingReply> replies = new ArrayList<>();
        List<RingMessage.Merge> merges = capture(RingMessage.Merge.class);
        lose(RingMessage.Merged.class);
        outside.call(write(2, CART, "milk", BLIND), replies::add);
        await(() -> !merges.isEmpty());
        a.post(new ReplicaInput.Drain());
        time.advance(550);
        assertEquals(1, a.requestsInFlight());
        cluster.heal();
        await(() -> !replies.isEmpty());
        assertEquals(a.id, done(replies.getFirst()).replicas().getFirst());
        assertEquals(1, a.requestsInFlight(), "a write may be on its way");
        assertEquals(b.id, done(tryPut(outside, 2, "tea")).replicas().getFirst());
        await(() -> a.requestsInFlight() == 0);
    }

    @Test
    void aRollingRestartFailsNoWrite() {
        List<RingReply> replies = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) keepWriting(replies, 4_000);
        for (RingNode replica : cluster.replicas()) {
            time.advance(300);
            replica.post(new ReplicaInput.Drain());
            time.advance(2);
            await(() -> replica.requestsInFlight() == 0);
            replica.crash();
            time.advance(300);
            replica.start();
        }
        time.advance(5_000);
        assertTrue(replies.size() > 100);
        replies.forEach(RingFixture::done);
    }

    private void keepWriting(List<RingReply> replies, long untilMillis) {
        if (time.millis() > untilMillis) return;
        outside.call(
                write(2, RingStoreLayout.number(time.nanos()), "v", BLIND),
                reply -> {
                    replies.add(reply);
                    time.within(40, () -> keepWriting(replies, untilMillis));
                });
    }
}
