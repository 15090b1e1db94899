package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.digest.DigestScan;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Everything that may be proposed can be applied, at a cost that depends on its size. The test uses
 * commands of every kind with numbers at the ends of their ranges.
 */
class ExtremeNumbersTest {

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void areApplied(long seed) {
        var commands = new ExtremeCommands(new SplittableRandom(seed));
        for (int i = 0; i < 500; i++) {
            Command command = commands.any();
            if (Limits.whyInvalid(command).isEmpty()) commands.answered(apply(command));
            if (i % 8 == 0) apply(new Command.Clock(machine.time() + Limits.TTL_NANOS_MIN / 4));
            if (i % 250 == 0) machine = new KeyValueMachine(store);
        }
        assertEquals(scanned(), machine.digest());
    }

    /** Decoding takes no more than the bytes that there are, whatever counts they begin with. */
    @Test
    void decodingAllocatesNothingForClaimedCounts() {
        byte[] txnOfManyCompares = {1, 4, 0, -1, -1, -1, -1, 7};
        byte[] manyReports = {1, 28, 0, 1, -1, -1, -1, -1, 7};
        for (byte[] command : List.of(txnOfManyCompares, manyReports)) {
            assertThrows(InvariantViolation.class, () -> CommandCodec.decode(Bytes.wrap(command)));
        }
    }

    private Digest scanned() {
        try (var scan = new DigestScan(store.view())) {
            while (scan.readMore(1 << 20)) {}
            return scan.digest();
        }
    }

    private Outcome apply(Command command) {
        long index = machine.applied().index() + 1;
        var entry = Entry.command(1, index, CommandCodec.encode(command));
        return machine.apply(List.of(entry)).orElseThrow().getFirst();
    }
}
