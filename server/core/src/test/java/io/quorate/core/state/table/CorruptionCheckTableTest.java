package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The record of corruption checks, across restarts and batches that the store refuses. */
class CorruptionCheckTableTest {

    private static final Result ONE = new Result.Computed(5, new Digest(1, 1));
    private static final Result OTHER = new Result.Computed(5, new Digest(1, 2));

    private final MemoryStore store = new MemoryStore();
    private KeyValueMachine machine = new KeyValueMachine(store);

    @Test
    void reportsAndADivergenceSurviveARestart() {
        assertTrue(compare(ONE, OTHER));
        assertDiverged();
        assertTrue(compare(ONE, new Result.Missing()));
        assertDiverged();
        machine = new KeyValueMachine(store);
        assertDiverged();
        assertTrue(machine.isJustCompared());
        assertEquals(reports(ONE, new Result.Missing()), machine.digestReports());
        assertTrue(compare(ONE, ONE));
        assertEquals(new DigestVerdict.Consistent(), machine.digestVerdict());
        assertTrue(compare(ONE, new Result.Missing()));
        machine = new KeyValueMachine(store);
        assertEquals(new DigestVerdict.Consistent(), machine.digestVerdict());
    }

    @Test
    void reportsThatTheStoreRefusedHaveNoEffect() {
        store.stall(true);
        assertFalse(compare(ONE, OTHER));
        assertEquals(DigestReports.NONE, machine.digestReports());
        store.stall(false);
        assertTrue(compare(ONE, new Result.Missing()));
        assertEquals(new DigestVerdict.Consistent(), machine.digestVerdict());
    }

    @Test
    void aNewEpochHasNoReports() {
        assertTrue(compare(ONE, OTHER));
        assertTrue(machine.beginEpoch(7, Members.NONE, 0));
        assertEquals(DigestReports.NONE, machine.digestReports());
        machine = new KeyValueMachine(store);
        assertEquals(DigestReports.NONE, machine.digestReports());
        assertEquals(new DigestVerdict.Consistent(), machine.digestVerdict());
    }

    private void assertDiverged() {
        assertInstanceOf(DigestVerdict.Diverged.class, machine.digestVerdict());
    }

    private boolean compare(Result first, Result second) {
        Command command = new Command.CompareDigests(reports(first, second));
        long next = machine.applied().index() + 1;
        Entry entry = Entry.command(1, next, CommandCodec.encode(command));
        return machine.apply(List.of(entry)).isPresent();
    }

    private static DigestReports reports(Result first, Result second) {
        return new DigestReports(
                7,
                List.of(
                        new DigestReport(new NodeId("n1"), Weight.VOTER, first),
                        new DigestReport(new NodeId("n2"), Weight.VOTER, second)));
    }
}
