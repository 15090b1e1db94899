package io.quorate.replica.watch;

import static io.quorate.replica.watch.WatchedMachine.key;
import static io.quorate.replica.watch.WatchedMachine.put;
import static io.quorate.replica.watch.WatchedMachine.range;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.state.mvcc.WatchSelector;

import org.junit.jupiter.api.Test;

import java.util.List;

class WatchOfBulkDeleteTest {

    private static final long SELDOM = 60_000_000_000L;

    private final WatchedMachine machine = new WatchedMachine(WatchLimits.defaults());

    private RecordingSink watch(WatchSelector selector) {
        RecordingSink sink = RecordingSink.endless();
        machine.hub.open(selector, 0, SELDOM, sink);
        return sink;
    }

    private void deleteInBulk() {
        machine.apply(new Command.BulkDelete(new Keys.Range(1, Bytes.utf8("b"), Bytes.utf8("c"))));
    }

    @Test
    void watchesGetItsEventsBetweenTheOthers() {
        var selectors = List.of(range("a", "z"), key("b7"), key("c"));
        List<RecordingSink> sinks = selectors.stream().map(this::watch).toList();
        for (int i = 0; i < 1_500; i++) machine.apply(put("b" + i, "v"));
        machine.settle();
        machine.apply(put("c", "before"));
        deleteInBulk();
        machine.apply(put("b7", "after"), put("c", "after"));
        machine.settle();
        assertEquals(List.of(3_003, 3, 2), sinks.stream().map(its -> its.events().size()).toList());
        for (int i = 0; i < sinks.size(); i++)
            assertEquals(machine.all(selectors.get(i), 1), sinks.get(i).events());
    }

    @Test
    void aWatchOfOtherKeysDoesNotReadThem() {
        machine.apply(put("b", "v"));
        watch(key("c"));
        machine.settle();
        deleteInBulk();
        machine.turn();
        assertEquals(0, machine.hub.behind());
    }
}
