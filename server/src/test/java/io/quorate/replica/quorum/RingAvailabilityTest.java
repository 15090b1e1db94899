package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.replica.Arrival;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One replica that cannot work fails no write with W = 2. */
class RingAvailabilityTest extends RingScene {

    private final RingNode outside;

    RingAvailabilityTest() {
        begin(4, RingLimits.defaults());
        outside = cluster.nodes.getLast();
    }

    @Test
    void aWriteThatAHungDiskHasTakenIsDoneByTheOthers() {
        var seen = put(a, 3, "milk");
        a.isJournalStalled = true;
        Reply.Receipt receipt = done(call(a, write(2, CART, "tea", seen)));
        assertEquals(List.of(b.id, c.id), receipt.replicas().stream().sorted().toList());
        a.restart();
        a.mend();
        time.pass(10);
        put(a, 3, "eggs");
        assertAllComeTo("eggs", "tea");
    }

    @Test
    void theFirstWriteOfALifeIsDoneByTheOthersToo() {
        time.pass(1_000);
        a.isJournalStalled = true;
        put(a, 2, "milk");
        a.restart();
        a.mend();
        time.pass(10);
        put(a, 3, "tea");
        assertAllComeTo("milk", "tea");
    }

    @Test
    void noDotLeavesThatARestartInTheSameSecondWouldGiveAgain() {
        a.isJournalStalled = true;
        a.call(write(2, CART, "milk", BLIND), _ -> {});
        time.pass(600);
        a.restart();
        a.mend();
        time.pass(10);
        put(a, 3, "tea");
        assertAllComeTo("tea");
    }

    @Test
    void aSlowDiskStillCountsOnceItHasTheWrite() {
        put(a, 3, "milk");
        a.isJournalStalled = true;
        time.at(time.nanos() + 600_000_000, a::mend);
        assertEquals(3, done(tryPut(a, 3, "tea")).replicas().size());
    }

    @Test
    void aWriteThatNoDiskHasGivesNoContext() {
        put(a, 3, "milk");
        a.isJournalStalled = true;
        cluster.cutOff(a);
        var unknown = assertInstanceOf(Reply.Unknown.class, tryPut(a, 2, "tea"));
        assertEquals(Optional.empty(), unknown.receipt());
    }

    @Test
    void aReplicaThatKnowsItsDiskToHangLetsOthersCoordinate() {
        a.isJournalStalled = true;
        a.post(new Arrival.DiskStall(true));
        for (RingNode at : List.of(a, outside))
            assertFalse(done(tryPut(at, 2, "milk")).replicas().contains(a.id));
        a.mend();
        a.post(new Arrival.DiskStall(false));
        assertEquals(List.of(a.id), done(tryPut(a, 1, "tea")).replicas());
    }

    @Test
    void theRefusalNamesTheDiskIfNoReplicaCanWrite() {
        a.post(new Arrival.DiskStall(true));
        b.post(new Arrival.Drain());
        c.post(new Arrival.Drain());
        time.pass(10);
        var refused = assertInstanceOf(Reply.Refused.class, tryPut(a, 1, "milk"));
        assertEquals("the replica's disk hangs", refused.why());
    }

    @Test
    void noWriteIsForwardedToAReplicaThatIsSilent() {
        a.isPaused = true;
        put(outside, 2, "milk");
        cluster.cutOff(outside);
        time.pass(200);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryPut(outside, 2, "tea"));
        a.mend();
        assertAllComeTo("milk");
    }

    @Test
    void aStopWaitsForTheWritesOfOtherMembersAndRefusesNewOnes() {
        List<Reply> replies = new ArrayList<>();
        List<Message.Merge> merges = overhear(Message.Merge.class);
        lose(Message.Merged.class);
        outside.call(write(2, CART, "milk", BLIND), replies::add);
        await(() -> !merges.isEmpty());
        a.post(new Arrival.Drain());
        time.pass(550);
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
        List<Reply> replies = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) keepWriting(replies, 4_000);
        for (RingNode replica : cluster.replicas()) {
            time.pass(300);
            replica.post(new Arrival.Drain());
            time.pass(2);
            await(() -> replica.requestsInFlight() == 0);
            replica.crash();
            time.pass(300);
            replica.start();
        }
        time.pass(5_000);
        assertTrue(replies.size() > 100);
        replies.forEach(RingScene::done);
    }

    private void keepWriting(List<Reply> replies, long untilMillis) {
        if (time.millis() > untilMillis) return;
        outside.call(
                write(2, Layout.number(time.nanos()), "v", BLIND),
                reply -> {
                    replies.add(reply);
                    time.within(40, () -> keepWriting(replies, untilMillis));
                });
    }
}
