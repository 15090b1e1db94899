package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

final class StateWorkerTest {

    /** A flush costs some files and fsyncs, however little it writes. */
    @Test
    void aStoreThatHasFlushedAnEntryByItselfIsNotFlushedForItAgain() throws IOException {
        var states = new MemoryStates(1);
        var steps = new ManualTaskRunner();
        List<ReplicaInput> responses = new ArrayList<>();
        try (var shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE)) {
            var state = new KeyValueMachine(shelf.live());
            state.apply(List.of(Entry.noOp(1, 1)));
            shelf.flush();
            state.apply(List.of(Entry.noOp(1, 2)));
            var work = new StateWorker(shelf, steps, responses::add);
            work.flushUpTo(1);
            work.flushUpTo(2);
            steps.run();
        }
        assertEquals(
                List.of(
                        new ReplicaInput.Flushed(new LogId(1, 1)),
                        new ReplicaInput.Flushed(new LogId(1, 2))),
                responses);
    }
}
