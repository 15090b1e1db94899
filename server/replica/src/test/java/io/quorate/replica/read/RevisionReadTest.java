package io.quorate.replica.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.read.ReadQueue.RevisionRead;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class RevisionReadTest {

    private final List<Object> responses = new ArrayList<>();

    private final ReadCallback response =
            new ReadCallback() {
                @Override
                public void serve(KeyValueMachine state, ReplicaPosition standing) {
                    responses.add("served");
                }

                @Override
                public void failed(Failure failure) {
                    responses.add(failure);
                }
            };

    /** The reader would get the saved state, as if nothing had been written after it. */
    @Test
    void aRevisionThatOnlyTheSavedClusterHadIsNotServedByTheRestoredOne() {
        var state = new KeyValueMachine(new MemoryStore());
        var put = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("a"), Bytes.utf8("1"));
        assertTrue(state.apply(List.of(Entry.command(1, 1, CommandCodec.encode(put)))).isPresent());
        assertTrue(state.beginEpoch(0, Members.NONE, 0));
        long restored = state.revision();
        for (long revision : new long[] {1, 2, restored}) {
            new RevisionRead(revision, response).serve(state, ReplicaPosition.of(1, state));
        }
        assertEquals(List.of("served", new Failure.Compacted(2, restored), "served"), responses);
    }
}
