package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.ReplicaCondition;

import org.junit.jupiter.api.Test;

/** When what is left of a deleted row goes. */
class SweepTest extends ScriptedRingFixture {

    @Test
    void aRowThatIsDeletedTwiceIsSwept() {
        cluster.heal();
        put(a, 3, "milk");
        delete(a, 3);
        delete(a, 3);
        settle();
        assertEquals(Row.NONE, a.rows().row(CART));
    }

    @Test
    void aDeleteOfSiblingsIsSweptAlthoughPeersAreAhead() {
        put(a, 1, "milk");
        delete(a, 1);
        keepReporting(2_000, report(ReplicaCondition.SERVING, a.clock().seen().with(DOT)), b, c);
        assertEquals(Row.NONE, a.rows().row(CART));
    }

    @Test
    void aSweepWaitsUntilTheDiskHasRoomAgain() {
        beginIsolated(1, SMALL_PAGES);
        put(a, 1, "milk");
        delete(a, 1);
        await(() -> a.status().changes() == 0);
        time.advance(1_000); // until just after the beat that plans the sweep
        a.fillDisk();
        time.advance(2_000);
        assertNotEquals(Row.NONE, a.rows().row(CART));
        a.clearFaults();
        time.advance(2_000);
        assertEquals(Row.NONE, a.rows().row(CART));
    }
}
