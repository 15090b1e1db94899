package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.Share;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingMemory;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Whom a call asks, what it waits for, and when it is refused. */
class CallGuardsTest extends RingScene {

    private Reply.Found page(int limit) {
        return found(
                call(
                        a,
                        new Call.Range(
                                Bytes.EMPTY, Bytes.EMPTY, limit, Call.Repair.CONFIRMED, terms(3))));
    }

    private static List<Bytes> keys(Reply.Found page) {
        return page.items().stream().map(Reply.Item::key).toList();
    }

    @Test
    void aReadAsksOnlyAsManyReplicasAsItNeeds() {
        List<Message.Fetch> asked = overhear(Message.Fetch.class);
        get(a, 2);
        assertEquals(1, asked.size());
    }

    @Test
    void aReadWithoutEnoughLiveReplicasIsRefusedAtOnce() {
        a.takeForDead(b, c);
        long begun = time.millis();
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryGet(a, 2));
        assertTrue(time.millis() - begun < 10);
    }

    @Test
    void hintsMakeUpForDeadReplicasOnlyInASloppyQuorum() {
        begin(5, RingLimits.defaults());
        a.takeForDead(b, c);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryPut(a, 2, "milk"));
    }

    @Test
    void aWriteWithoutALiveReplicaIsRefused() {
        begin(4, RingLimits.defaults());
        cluster.nodes.getLast().takeForDead(a, b, c);
        assertRefused(Reply.Reason.TOO_FEW_REPLICAS, tryPut(cluster.nodes.getLast(), 1, "milk"));
    }

    @Test
    void openRequestsThatTakeAllMemoryKeepNewOnesOut() {
        cluster.memory =
                () -> new RingMemory(Share.of(1 << 25), Share.of(1 << 10), Share.of(1 << 25));
        a.restart();
        cluster.cutOff(a);
        time.pass(10);
        a.call(write(2, Bytes.utf8("large"), "x".repeat(1 << 12), BLIND), _ -> {});
        time.pass(10);
        List<Message.Fetch> asked = overhear(Message.Fetch.class);
        assertRefused(Reply.Reason.OVERLOADED, tryGet(a, 2));
        assertEquals(List.of(), asked);
        assertRefused(Reply.Reason.OVERLOADED, tryPut(a, 1, "milk"));
    }

    @Test
    void aBackgroundRepairIsNotWaitedFor() {
        lose(Message.Merge.class, Message.Pull.class);
        put(a, 1, "milk");
        List<Message.Merge> repairs = overhear(Message.Merge.class);
        found(call(a, new Call.Get(CART, Call.Repair.BACKGROUND, terms(2))));
        assertEquals(1, repairs.size());
    }

    @Test
    void mergedPagesKeepTheLimitsOfOnePage() {
        begin(3, TIGHT);
        lose(Message.Merge.class, Message.Compare.class);
        putKeys(a, 1, "a");
        putKeys(b, 1, "b");
        putKeys(c, 1, "c");
        lose(Message.Compare.class);
        assertEquals(1, page(1).items().size());
        begin(3, TIGHT);
        lose(Message.Merge.class, Message.Compare.class);
        putKeys(a, 1, "a");
        putKeys(b, 1, "b");
        putKeys(c, 1, "c");
        lose(Message.Compare.class);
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
        assertRefused(Reply.Reason.SIBLINGS_FULL, tryPut(a, 1, "tea"));
    }
}
