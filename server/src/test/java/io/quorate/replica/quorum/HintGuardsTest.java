package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Message;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Which hints are kept, handed over, taken and dropped. */
class HintGuardsTest extends ScriptedScene {

    private static final long HOUR_MILLIS = 3_600_000;

    private List<Message.HintKept> keep(Hint.Id id) {
        return answers(
                Message.HintKept.class, a, outsider, new Message.KeepHint(7, id, CART, MILK));
    }

    private List<Message.TakeHints> offer() {
        return answers(Message.TakeHints.class, outsider, c, new Message.HintsWait());
    }

    private List<Message.TakeHints> handOver(Row row) {
        List<Message.TakeHints> heard = overhear(Message.TakeHints.class);
        deliver(outsider, c, new Message.Hints(List.of(new Hint(FOR_C, CART, row, 0))));
        time.pass(3_000);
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
    void onlyAReplicaReleasesAHintAndOnlyIfTheDiskHasRoom() {
        keep(FOR_C);
        deliver(outsider, outsider, new Message.TakeHints(List.of(FOR_C)));
        outsider.fillDisk();
        deliver(c, outsider, new Message.TakeHints(List.of(FOR_C)));
        assertEquals(1, outsider.status().hints());
    }

    @Test
    void aYoungHintOutlivesAnExpiredOne() {
        keep(FOR_C);
        outsider.wallAheadMillis += 2 * HOUR_MILLIS;
        keep(new Hint.Id(2, DOT.next()));
        outsider.wallAheadMillis += 2 * HOUR_MILLIS;
        time.pass(3_000);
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
        deliver(b, c, new Message.Compared(report(Condition.SERVING, Dots.of(DOT))));
        assertEquals(List.of(), offer());
    }

    @Test
    void aReplicaReleasesOnlyTheHintsThatItHasMerged() {
        assertEquals(List.of(), handOver(row(DOT, 7 << 20)));
        c.fillDisk();
        assertEquals(List.of(), handOver(MILK));
        c.mend();
        assertEquals(List.of(new Message.TakeHints(List.of(FOR_C))), handOver(MILK));
    }
}
