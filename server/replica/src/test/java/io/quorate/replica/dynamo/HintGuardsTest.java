package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Which hints are kept, handed over, taken and dropped. */
class HintGuardsTest extends ScriptedRingFixture {

    private static final long HOUR_MILLIS = 3_600_000;

    private List<RingMessage.HintKept> keep(Hint.Id id) {
        return responds(
                RingMessage.HintKept.class,
                a,
                outsider,
                new RingMessage.KeepHint(7, id, CART, MILK));
    }

    private List<RingMessage.TakeHints> offer() {
        return responds(RingMessage.TakeHints.class, outsider, c, new RingMessage.HintsWait());
    }

    private List<RingMessage.TakeHints> transfer(Row row) {
        List<RingMessage.TakeHints> heard = capture(RingMessage.TakeHints.class);
        deliver(outsider, c, new RingMessage.Hints(List.of(new Hint(FOR_C, CART, row, 0))));
        time.advance(3_000);
        return heard;
    }

    @Test
    void noHintIsKeptForASeatThatTheRingLacks() {
        assertEquals(List.of(), keep(new Hint.Id(3, DOT)));
        assertThrows(IllegalArgumentException.class, () -> new Hint.Id(-1, DOT));
        assertThrows(IllegalArgumentException.class, () -> new Hint.Id(Dot.SEATS_MAX, DOT));
    }

    @Test
    void aFullDiskKeepsNoHint() {
        outsider.fillDisk();
        assertEquals(List.of(), keep(FOR_C));
    }

    @Test
    void aStoredHintIsAcknowledgedAgainAndCountsOnce() {
        assertEquals(keep(FOR_C), keep(FOR_C));
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void onlyAReplicaReleasesAHintAndOnlyIfTheDiskHasSpace() {
        keep(FOR_C);
        deliver(outsider, outsider, new RingMessage.TakeHints(List.of(FOR_C)));
        outsider.fillDisk();
        deliver(c, outsider, new RingMessage.TakeHints(List.of(FOR_C)));
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void aYoungHintOutlivesAnExpiredOne() {
        keep(FOR_C);
        outsider.wallAheadMillis += 2 * HOUR_MILLIS;
        keep(new Hint.Id(2, DOT.next()));
        outsider.wallAheadMillis += 2 * HOUR_MILLIS;
        time.advance(3_000);
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void aReplicaTakesHintsFromOneMemberAtATime() {
        assertEquals(1, offer().size());
        assertEquals(List.of(), offer());
    }

    @Test
    void hintsWaitForAJoin() {
        startJoining(c);
        assertEquals(List.of(), offer());
    }

    @Test
    void hintsWaitForAntiEntropy() {
        deliver(b, c, new RingMessage.Compared(report(ReplicaCondition.SERVING, DotSet.of(DOT))));
        assertEquals(List.of(), offer());
    }

    @Test
    void aReplicaReleasesOnlyTheHintsThatItHasMerged() {
        assertEquals(List.of(), transfer(row(DOT, 7 << 20)));
        c.fillDisk();
        assertEquals(List.of(), transfer(MILK));
        c.clearFaults();
        assertEquals(List.of(new RingMessage.TakeHints(List.of(FOR_C))), transfer(MILK));
    }
}
