package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.Expiry;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.replica.dynamo.sim.RingNode;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Times to live. */
class ExpiryTest extends RingFixture {

    private void putFor(RingNode at, int w, String value, long millis) {
        done(tryUpdate(at, w, new Mutation.Put(Bytes.utf8(value), millis)));
    }

    @Test
    void aValueIsHiddenAtItsTimeAndThenDeletedAndItsSiblingStays() {
        putFor(a, 3, "milk", 5_000);
        put(b, 3, "tea");
        time.advance(4_900);
        assertEquals(List.of("milk", "tea"), get(c, 1));
        time.advance(100);
        assertEquals(List.of("tea"), get(c, 1));
        assertAllConvergeTo("tea");
        assertEquals(List.of(), a.rows().expiries(Expiry.FIRST));
    }

    @Test
    void aReplicaThatWasAwayBringsNothingBackAndRestartsForgetNoTime() {
        putFor(a, 3, "milk", 20_000);
        cluster.cutOff(c);
        c.wallAheadMillis = -3_600_000;
        a.restart();
        b.restart();
        settle();
        assertEquals(List.of(), stored(a));
        assertAllConvergeTo();
    }

    @Test
    void theExpiryOfAValueDoesNotTouchItsSuccessorOnTheOtherSide() {
        for (RingSettings.Conflict rule :
                List.of(RingSettings.Conflict.SIBLINGS, RingSettings.Conflict.LAST_WRITER_WINS)) {
            begin(3, new RingSettings(3, 2, 2, rule), RingLimits.defaults());
            putFor(a, 3, "old", 5_000);
            cluster.cutOff(c);
            put(c, 1, "new", context(c, 1));
            settle();
            assertAllConvergeTo("new");
        }
    }

    @Test
    void aValueThatHasLostToAnExpiredOneDoesNotShowAgain() {
        begin(
                3,
                new RingSettings(3, 2, 2, RingSettings.Conflict.LAST_WRITER_WINS),
                RingLimits.defaults());
        cluster.cutOff(c);
        put(c, 1, "loser");
        time.advance(100);
        putFor(a, 2, "winner", 1_000);
        settle();
        assertAllConvergeTo();
    }

    @Test
    void anElementLivesAsLongAsItsLongestAddition() {
        begin(3, new RingSettings(3, 2, 2, RingSettings.Conflict.SET), RingLimits.defaults());
        cluster.cutOff(c);
        done(tryUpdate(a, 2, new Mutation.Add(Bytes.utf8("milk"), 1_000)));
        done(tryUpdate(a, 2, new Mutation.Add(Bytes.utf8("tea"), 1_000)));
        done(tryUpdate(c, 1, new Mutation.Add(Bytes.utf8("tea"), 600_000)));
        assertAllConvergeTo("tea");
    }

    @Test
    void aRemovalThroughAMemberWithAWrongClockTakesNoOtherElement() {
        begin(4, new RingSettings(3, 2, 2, RingSettings.Conflict.SET), RingLimits.defaults());
        done(tryUpdate(a, 3, new Mutation.Add(Bytes.utf8("tea"), 600_000)));
        cluster.nodes.getLast().wallAheadMillis = 3_600_000;
        done(tryUpdate(cluster.nodes.getLast(), 2, new Mutation.Remove(Bytes.utf8("milk"))));
        assertAllConvergeTo("tea");
    }

    @Test
    void aClusterBelowTheVersionRefusesATimeToLive() {
        cluster.version = ClusterVersion.WITH_RING_TYPES - 1;
        cluster.nodes.forEach(RingNode::restart);
        time.advance(100);
        assertRefused(RingReply.Reason.UNSUPPORTED, tryUpdate(a, 2, new Mutation.Put(CART, 1_000)));
    }
}
