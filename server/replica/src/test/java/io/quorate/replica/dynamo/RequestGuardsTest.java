package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Whom a call asks, what it waits for, and when it is refused. */
class RequestGuardsTest extends RingFixture {

    private RingReply.Found page(int limit) {
        return found(
                call(
                        a,
                        new RingRequest.Range(
                                Bytes.EMPTY,
                                Bytes.EMPTY,
                                limit,
                                RingRequest.RepairMode.CONFIRMED,
                                options(3))));
    }

    private static List<Bytes> keys(RingReply.Found page) {
        return page.items().stream().map(RingReply.Item::key).toList();
    }

    @Test
    void aReadAsksOnlyAsManyReplicasAsItNeeds() {
        List<RingMessage.Fetch> asked = capture(RingMessage.Fetch.class);
        get(a, 2);
        assertEquals(1, asked.size());
    }

    @Test
    void aReadWithoutEnoughLiveReplicasIsRefusedAtOnce() {
        a.markDead(b, c);
        long begun = time.millis();
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryGet(a, 2));
        assertTrue(time.millis() - begun < 10);
    }

    @Test
    void hintsMakeUpForDeadReplicasOnlyInASloppyQuorum() {
        begin(5, RingLimits.defaults());
        a.markDead(b, c);
        assertRefused(RingReply.Reason.TOO_FEW_REPLICAS, tryPut(a, 2, "milk"));
    }

    @Test
    void aWriteWithoutALiveReplicaIsRefused() {
        begin(4, RingLimits.defaults());
        cluster.nodes.getLast().markDead(a, b, c);
        assertRefused(
                RingReply.Reason.TOO_FEW_REPLICAS, tryPut(cluster.nodes.getLast(), 1, "milk"));
    }

    @Test
    void openRequestsThatTakeAllMemoryKeepNewOnesOut() {
        cluster.memory =
                () ->
                        new RingMemory(
                                BudgetShare.of(1 << 25),
                                BudgetShare.of(1 << 10),
                                BudgetShare.of(1 << 25));
        a.restart();
        cluster.cutOff(a);
        time.advance(10);
        a.call(write(2, Bytes.utf8("large"), "x".repeat(1 << 12), BLIND), _ -> {});
        time.advance(10);
        List<RingMessage.Fetch> asked = capture(RingMessage.Fetch.class);
        assertRefused(RingReply.Reason.OVERLOADED, tryGet(a, 2));
        assertEquals(List.of(), asked);
        assertRefused(RingReply.Reason.OVERLOADED, tryPut(a, 1, "milk"));
    }

    @Test
    void aBackgroundRepairIsNotWaitedFor() {
        lose(RingMessage.Merge.class, RingMessage.Pull.class);
        put(a, 1, "milk");
        List<RingMessage.Merge> repairs = capture(RingMessage.Merge.class);
        found(call(a, new RingRequest.Get(CART, RingRequest.RepairMode.BACKGROUND, options(2))));
        assertEquals(1, repairs.size());
    }

    @Test
    void mergedPagesKeepTheLimitsOfOnePage() {
        begin(3, TIGHT);
        lose(RingMessage.Merge.class, RingMessage.Compare.class);
        putKeys(a, 1, "a");
        putKeys(b, 1, "b");
        putKeys(c, 1, "c");
        lose(RingMessage.Compare.class);
        assertEquals(1, page(1).items().size());
        begin(3, TIGHT);
        lose(RingMessage.Merge.class, RingMessage.Compare.class);
        putKeys(a, 1, "a");
        putKeys(b, 1, "b");
        putKeys(c, 1, "c");
        lose(RingMessage.Compare.class);
        assertEquals(2, page(0).items().size());
    }

    @Test
    void aRangeShowsNoDeletedKey() {
        put(a, 3, "milk");
        delete(a, 3);
        assertEquals(List.of(), keys(page(0)));
    }

    @Test
    void theValuesOfAFormerReplicaCountAgainstTheLimitOnSiblings() {
        for (int i = 0; i < 16; i++) put(c, 3, "milk " + i);
        cluster.replace(c);
        settle();
        assertRefused(RingReply.Reason.SIBLINGS_FULL, tryPut(a, 1, "tea"));
    }
}
