package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.snapshot.MemoryStates;
import io.quorate.replica.snapshot.ShelfSteps;
import io.quorate.replica.snapshot.StateShelf;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

final class StateWorkTest {

    /** A flush costs some files and fsyncs, however little it writes. */
    @Test
    void aStoreThatHasFlushedAnEntryByItselfIsNotFlushedForItAgain() throws IOException {
        var states = new MemoryStates(1);
        var steps = new ShelfSteps();
        List<Arrival> answers = new ArrayList<>();
        try (var shelf = StateShelf.open(states, states)) {
            var state = new KeyValueMachine(shelf.live());
            state.apply(List.of(Entry.noOp(1, 1)));
            shelf.flush();
            state.apply(List.of(Entry.noOp(1, 2)));
            var work = new StateWork(shelf, steps, answers::add);
            work.flushUpTo(1);
            work.flushUpTo(2);
            steps.run();
        }
        assertEquals(
                List.of(new Arrival.Flushed(new LogId(1, 1)), new Arrival.Flushed(new LogId(1, 2))),
                answers);
    }
}
