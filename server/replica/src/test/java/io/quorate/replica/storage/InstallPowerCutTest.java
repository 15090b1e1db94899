package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.journal.MemoryDisk.Surviving;
import io.quorate.replica.snapshot.Manifest;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The power is cut at every operation of a transfer and an install, and again at every operation of
 * the restart: the state is the one before or the one after, whole, and once an install was
 * acknowledged it is the one after (pitfalls 61 and 68).
 */
class InstallPowerCutTest {

    private static final String OLD = "old value 3";
    private static final String NEW = "new value 3";

    private final SourceState donor = donor();
    private final Manifest manifest = manifest();

    private static SourceState donor() {
        try {
            var states = new MemoryStates(1);
            return new SourceState(StateDirectories.open(states, states, StateKind.KEY_VALUE))
                    .puts("x", 20)
                    .puts("new", 40);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Manifest manifest() {
        try {
            return donor.directories.takeSnapshot().orElseThrow();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** How far the install came before the power went. */
    private enum Came {
        NOT_INSTALLED,
        INSTALLED
    }

    private static MemoryStates begun(long seed) throws Exception {
        var states = new MemoryStates(seed);
        try (StateDirectories shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE)) {
            new SourceState(shelf).puts("old", 10);
            assertTrue(shelf.flush());
        }
        return states;
    }

    private Came installUntilPowerIsCut(MemoryStates states) throws Exception {
        Came came = Came.NOT_INSTALLED;
        try {
            StateDirectories shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE);
            donor.sendTo(manifest, shelf);
            assertEquals(Optional.empty(), shelf.finish(manifest.id()));
            shelf.install(manifest.id());
            came = Came.INSTALLED;
            shelf.retire();
        } catch (MemoryDisk.PowerCut cut) {
            return came;
        }
        return came;
    }

    @Test
    void aPowerCutLeavesTheOldOrTheNewState() throws Exception {
        MemoryStates whole = begun(2);
        long first = whole.operations();
        assertEquals(Came.INSTALLED, installUntilPowerIsCut(whole));
        long operations = whole.operations();
        assertTrue(operations - first > 20, "only " + (operations - first) + " operations");
        for (long cut = first + 1; cut <= operations; cut++) {
            for (Surviving kept : Surviving.values()) {
                MemoryStates states = begun(2);
                states.cutPowerAt(cut);
                Came came = installUntilPowerIsCut(states);
                states.losePower(kept);
                String where = "cut at " + cut + " of " + operations + ", kept " + kept;
                cutPowerInRestart(states, cut);
                check(states, came, where);
            }
        }
    }

    /**
     * The restart may see a marker that is not durable, and must not delete the old state by that.
     */
    @Test
    void aPowerCutInTheRestartAfterAKillLeavesOneOfThemToo() throws Exception {
        MemoryStates whole = begun(2);
        long first = whole.operations();
        installUntilPowerIsCut(whole);
        for (long kill = first + 1; kill <= whole.operations(); kill++) {
            for (int seed = 0; seed < 60; seed++) {
                int step = 1 + seed % 10;
                MemoryStates states = begun(seed);
                states.cutPowerAt(kill);
                Came came = installUntilPowerIsCut(states);
                states.cutPowerAt(states.operations() + step);
                try {
                    StateDirectories.open(states, states, StateKind.KEY_VALUE);
                } catch (MemoryDisk.PowerCut expected) {
                    // Or the restart was quicker.
                }
                states.losePower(Surviving.SOME_SECTORS);
                check(states, came, "killed at " + kill + ", seed " + seed);
            }
        }
    }

    private static void cutPowerInRestart(MemoryStates states, long cut) throws Exception {
        states.cutPowerAt(states.operations() + 1 + cut % 4);
        try {
            StateDirectories.open(states, states, StateKind.KEY_VALUE);
        } catch (MemoryDisk.PowerCut again) {
            states.losePower(Surviving.values()[(int) (cut % Surviving.values().length)]);
            return;
        }
        states.losePower(Surviving.NOTHING);
    }

    private void check(MemoryStates states, Came came, String where) throws Exception {
        StateDirectories shelf = StateDirectories.open(states, states, StateKind.KEY_VALUE);
        var state = new KeyValueMachine(shelf.live());
        Optional<Bytes> old = SourceState.get(state, "old3");
        Optional<Bytes> installed = SourceState.get(state, "new3");
        if (installed.isPresent()) {
            assertEquals(Optional.of(Bytes.utf8(NEW)), installed, where);
            assertEquals(Optional.empty(), old, where);
            assertEquals(manifest.applied(), state.applied(), where);
            assertEquals(manifest.applied().index(), shelf.initialSnapshotIndex(), where);
        } else {
            assertEquals(Came.NOT_INSTALLED, came, where);
            assertEquals(Optional.of(Bytes.utf8(OLD)), old, where);
            assertEquals(10, state.applied().index(), where);
            assertEquals(0, shelf.initialSnapshotIndex(), where);
            donor.sendTo(manifest, shelf);
            assertEquals(Optional.empty(), shelf.finish(manifest.id()), where);
            var now = new KeyValueMachine(shelf.install(manifest.id()));
            shelf.retire();
            assertEquals(manifest.applied(), now.applied(), where);
        }
        assertEquals(1, states.directories().size(), where + ": " + states.directories());
        assertEquals(List.of(), leftovers(states), where);
    }

    private static List<String> leftovers(MemoryStates states) throws IOException {
        return states.root().list().stream()
                .map(Disk.Name::name)
                .filter(name -> !name.startsWith(states.directories().getFirst()))
                .toList();
    }
}
