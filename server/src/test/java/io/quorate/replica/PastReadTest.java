package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class PastReadTest {

    private final List<Object> answers = new ArrayList<>();

    private final ReadAnswer answer =
            new ReadAnswer() {
                @Override
                public void serve(KeyValueMachine state, Standing standing) {
                    answers.add("served");
                }

                @Override
                public void failed(Failure failure) {
                    answers.add(failure);
                }
            };

    /** The reader would get the saved state, as if nothing had been written after it. */
    @Test
    void aRevisionThatOnlyTheSavedClusterHadIsNotShownByTheRestoredOne() {
        var state = new KeyValueMachine(new MemoryStore());
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("a"), Bytes.utf8("1"));
        assertTrue(state.apply(List.of(Entry.command(1, 1, CommandCodec.encode(put)))).isPresent());
        assertTrue(state.beginEpoch(0));
        long restored = state.revision();
        for (long revision : new long[] {1, 2, restored}) {
            new PastRead(revision, answer).serve(state, Standing.of(1, state));
        }
        assertEquals(List.of("served", new Failure.Compacted(2, restored), "served"), answers);
    }
}
