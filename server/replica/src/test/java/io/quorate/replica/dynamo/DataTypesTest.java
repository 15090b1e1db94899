package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.replica.dynamo.sim.RingDisk;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counters and sets. */
class DataTypesTest extends RingFixture {

    private void begin(RingSettings.Conflict type) {
        begin(3, new RingSettings(3, 2, 2, type), RingLimits.defaults());
    }

    private long increment(RingNode at, int w, long amount) {
        return assertInstanceOf(
                        RingReply.Done.class, tryUpdate(at, w, new Mutation.Increment(amount)))
                .sum()
                .orElseThrow();
    }

    private void add(RingNode at, int w, String element) {
        done(tryUpdate(at, w, new Mutation.Add(Bytes.utf8(element), 0)));
    }

    private void remove(RingNode at, int w, String element) {
        done(tryUpdate(at, w, new Mutation.Remove(Bytes.utf8(element))));
    }

    private void assertAllShow(String... values) {
        cluster.heal();
        settle();
        for (RingNode replica : cluster.replicas()) assertEquals(List.of(values), get(replica, 1));
    }

    @Test
    void bothSidesOfAPartitionAddUp() {
        begin(RingSettings.Conflict.COUNTER);
        assertEquals(5, increment(a, 3, 5));
        cluster.cutOff(c);
        assertEquals(7, increment(a, 2, 2));
        assertEquals(4, increment(b, 2, -3));
        assertEquals(105, increment(c, 1, 100));
        assertAllShow("104");
        assertEquals(0, a.status().conflicts());
    }

    @Test
    void aReplicaThatHasMissedADeleteDoesNotCountOn() {
        begin(RingSettings.Conflict.COUNTER);
        increment(c, 3, 5);
        cluster.cutOff(c);
        delete(a, 2);
        cluster.heal();
        assertEquals(1, increment(c, 2, 1));
        assertAllShow("1");
    }

    @Test
    void anOldDiskCountsNothingTwice() {
        begin(RingSettings.Conflict.COUNTER);
        increment(a, 3, 1);
        RingDisk old = a.disk.copy();
        increment(a, 3, 10);
        cluster.cutOff(a);
        a.restartOn(old);
        time.advance(100);
        increment(a, 1, 100);
        assertAllShow("111");
    }

    @Test
    void theSharesOfPastStartsAndFormerReplicasAreTakenOverOnce() {
        begin(RingSettings.Conflict.COUNTER);
        for (int start = 0; start < 4; start++) {
            for (RingNode replica : List.of(a, b, c)) {
                replica.restart();
                time.advance(1_000);
                increment(replica, 3, 1);
            }
        }
        RingNode fresh = cluster.replace(c);
        settle();
        cluster.loss = (_, _, _) -> true;
        for (RingNode replica : List.of(a, b, fresh)) increment(replica, 1, 1);
        assertAllShow("15");
        assertEquals(3, a.rows().row(CART).values().size());
    }

    @Test
    void aSumBeyond64BitsIsRefusedAndOneThatAMergeMakesStaysExact() {
        begin(RingSettings.Conflict.COUNTER);
        cluster.cutOff(c);
        increment(a, 2, Long.MAX_VALUE);
        assertRefused(RingReply.Reason.OVERFLOW, tryUpdate(b, 2, new Mutation.Increment(1)));
        increment(c, 1, 2);
        assertAllShow("9223372036854775809");
        assertEquals(1, increment(b, 2, Long.MIN_VALUE));
    }

    @Test
    void anAdditionWinsOverAConcurrentRemovalAndOtherElementsStayRemoved() {
        begin(RingSettings.Conflict.SET);
        for (String element : List.of("milk", "eggs", "tea")) add(a, 3, element);
        cluster.cutOff(c);
        remove(a, 2, "milk");
        remove(b, 2, "eggs");
        add(a, 2, "jam");
        add(c, 1, "milk");
        add(c, 1, "jam");
        assertAllShow("jam", "milk", "tea");
        remove(b, 2, "jam");
        assertAllShow("milk", "tea");
        cluster.cutOff(c);
        delete(a, 2);
        add(c, 1, "salt");
        assertAllShow("salt");
    }

    @Test
    void aFullSetTakesNoNewElementAndFullSetsStillMerge() {
        begin(RingSettings.Conflict.SET);
        cluster.cutOff(c);
        for (int i = 0; i < 1_000; i++) add(a, 1, "a" + i);
        for (int i = 0; i < 100; i++) add(c, 1, "c" + i);
        assertRefused(
                RingReply.Reason.TOO_LARGE,
                tryUpdate(a, 1, new Mutation.Add(Bytes.utf8("more"), 0)));
        add(a, 1, "a0");
        cluster.heal();
        settle();
        remove(b, 2, "a0");
        assertEquals(1_099, get(c, 2).size());
    }

    @Test
    void eachKeyspaceTakesOnlyTheWritesOfItsType() {
        Bytes value = Bytes.utf8("1");
        for (RingSettings.Conflict type : RingSettings.Conflict.values()) {
            begin(type);
            Map<Mutation, Boolean> fits =
                    Map.of(
                            new Mutation.Put(value, 0), !type.isDataType(),
                            new Mutation.Increment(1), type == RingSettings.Conflict.COUNTER,
                            new Mutation.Add(value, 0), type == RingSettings.Conflict.SET,
                            new Mutation.Remove(value), type == RingSettings.Conflict.SET,
                            new Mutation.Delete(), true);
            fits.forEach((mutation, isTaken) -> {
                if (isTaken) done(tryUpdate(a, 2, mutation));
                else assertRefused(RingReply.Reason.UNSUPPORTED, tryUpdate(a, 2, mutation));
            });
        }
    }

    private void deleteSeen(RingNode at, Bytes context) {
        done(
                call(
                        at,
                        RingValues.write(
                                CART,
                                Optional.empty(),
                                context,
                                RingRequest.QuorumMode.REPLICAS,
                                options(3))));
    }

    @Test
    void aDeleteTakesWhatItHasSeenOutOfSharesThatHaveGrownSince() {
        begin(RingSettings.Conflict.COUNTER);
        for (RingNode replica : List.of(a, b, c)) increment(replica, 3, 1_000);
        Bytes early = context(a, 3);
        increment(b, 3, 100);
        Bytes late = context(a, 3);
        increment(a, 3, 1);
        increment(b, 3, 2);
        increment(b, 3, 4);

        deleteSeen(c, late);
        assertEquals(List.of("7"), get(a, 3));
        increment(b, 3, 8);
        deleteSeen(a, late);
        deleteSeen(b, early);
        assertAllShow("15");

        Bytes before = context(a, 3);
        increment(b, 3, 16);
        Bytes after = context(a, 3);
        deleteSeen(a, before);
        deleteSeen(a, after);
        assertAllShow();
    }
}
