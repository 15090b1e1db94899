package io.quorate.replica.watch;

import static io.quorate.replica.watch.WatchedMachine.put;
import static io.quorate.replica.watch.WatchedMachine.range;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Previous;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.WatchSelector;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.stream.IntStream;

/** What watches cost a member, in work and in memory. */
final class WatchCostTest {

    private static final long SELDOM = 3_600_000_000_000L;
    private static final int MANY = 1_000;

    private final WatchedMachine machine = new WatchedMachine(WatchLimits.defaults());

    @ParameterizedTest
    @EnumSource
    void aBatchPaysForEachWatchOfItsKeysOnce(WatchSelector.Kinds kinds) {
        var all = new WatchSelector(range("k", "l").span(), kinds, Previous.LEFT_OUT);
        for (int i = 0; i < MANY; i++) machine.hub.open(all, 0, SELDOM, RecordingSink.endless());
        machine.settle();
        machine.apply(
                IntStream.range(0, MANY).mapToObj(i -> put("k" + i, "")).toArray(Command[]::new));
        assertTrue(machine.hub.work() <= 2 * MANY, () -> machine.hub.work() + " comparisons");
    }

    /** A row has two bytes for each zero of its key, and a watch two such rows. */
    @Test
    void aWatchOfALongKeyCountsSeveralTimes() {
        var longest = WatchSelector.allOf(KeySpan.ofKey(1, Bytes.wrap(new byte[8 << 10])));
        int open = 0;
        while (machine.hub.open(longest, 0, SELDOM, RecordingSink.endless()).isPresent()) open++;
        assertEquals(Math.ceilDiv(WatchLimits.defaults().watchesMax(), 17), open);
    }

    @Test
    void recentChangesTakeAtMostSixteenMebibytes() {
        machine.hub.open(range("k", "l"), 0, SELDOM, new RecordingSink(1));
        String value = "v".repeat(1 << 20);

        for (int i = 0; i < 18; i++) {
            machine.apply(put("k" + i, value));
            machine.settle();
        }

        assertEquals(15, machine.hub.recentBytes() >> 20);
    }
}
