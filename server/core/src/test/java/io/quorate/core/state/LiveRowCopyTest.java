package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** The copy of a state without its history, which a restore makes if the history is damaged. */
final class LiveRowCopyTest {

    /** Their values fill three batches. */
    private static final int KEYS = 25;

    @ParameterizedTest
    @ValueSource(ints = {4_096, Integer.MAX_VALUE})
    void aStateOfSeveralBatchesKeepsEveryValueAndItsDigest(int separateBytes) {
        MemoryStore from = new MemoryStore().separatingFrom(separateBytes);
        var original = new KeyValueMachine(from);
        for (int i = 0; i < KEYS; i++) {
            var put = new Command.Put(Keyspaces.DEFAULT, key(i), value(i));
            assertTrue(
                    original.apply(List.of(Entry.command(1, i + 1, CommandCodec.encode(put))))
                            .isPresent());
        }

        var to = new MemoryStore();
        assertTrue(LiveRowCopy.copy(from, to));

        var copy = new KeyValueMachine(to);
        assertEquals(original.digest(), copy.digest());
        for (int i = 0; i < KEYS; i++)
            assertEquals(value(i), copy.get(Keyspaces.DEFAULT, key(i)).orElseThrow().value());
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + number);
    }

    private static Bytes value(int number) {
        return Bytes.utf8("%04d".formatted(number).repeat(25_000));
    }
}
