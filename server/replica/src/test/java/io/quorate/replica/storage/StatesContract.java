package io.quorate.replica.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotFile;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What directories and databases have to do, in memory and on the disk alike. */
public abstract class StatesContract {

    /** Directories by name, empty at first, and the databases in them. */
    public record States(StateDisk disk, StoreFactory stores) {}

    /** The directories of a name; the same again if asked again. */
    protected abstract States states(String name) throws IOException;

    StateDirectories open(String name) throws IOException {
        States states = states(name);
        return StateDirectories.open(states.disk(), states.stores(), StateKind.KEY_VALUE);
    }

    private List<String> names(String name) throws IOException {
        return states(name).disk().root().list().stream().map(Disk.Name::name).toList();
    }

    @Test
    public void aSnapshotIsOfOneMomentWhateverIsWrittenAfterwards() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 50);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.puts("b", 50);
            assertEquals(new LogId(3, 50), manifest.applied());
            assertEquals(50, manifest.revision());

            source.sendTo(manifest, to);
            assertEquals(Optional.empty(), to.finish(manifest.id()));
            var state = new KeyValueMachine(to.install(manifest.id()));
            to.retire();
            assertEquals(new LogId(3, 50), state.applied());
            assertEquals(Optional.of(Bytes.utf8("a value 49")), SourceState.get(state, "a49"));
            assertEquals(Optional.empty(), SourceState.get(state, "b0"));
        }
    }

    /** Its files and their blocks are intact, but its rows do not match its digest. */
    @Test
    public void aSnapshotWithCorruptRowsIsRefused() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 50);
            StoreBatch batch = from.live().batch();
            batch.put(ColumnFamily.LATEST, Bytes.utf8("~rot"), Bytes.utf8("nobody wrote this"));
            assertTrue(from.live().write(batch));
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.sendTo(manifest, to);
            String why = to.finish(manifest.id()).orElseThrow();
            assertTrue(why.startsWith("its rows have the digest "), why);
        }
    }

    /** Pitfall 73: what is applied while the copy is made is neither in it nor on its label. */
    @Test
    public void aSnapshotIsLabelledWithWhatTheCopyHolds() throws Exception {
        States states = states("from");
        var race = new RacingStoreFactory(states.stores());
        try (StateDirectories from =
                        StateDirectories.open(states.disk(), race, StateKind.KEY_VALUE);
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 50);
            race.meanwhile = () -> source.puts("late", 5);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            assertEquals(new LogId(3, 55), source.state.applied());
            assertEquals(new LogId(3, 50), manifest.applied());
            assertEquals(50, manifest.revision());
            source.sendTo(manifest, to);
            assertEquals(Optional.empty(), to.finish(manifest.id()));
        }
    }

    /** It would keep files that the state does not need any more, and so would each next one. */
    @Test
    public void aCopyThatCannotBeReadIsDeleted() throws Exception {
        States states = states("from");
        var race = new RacingStoreFactory(states.stores());
        race.isReadable = false;
        try (StateDirectories from =
                StateDirectories.open(states.disk(), race, StateKind.KEY_VALUE)) {
            new SourceState(from).puts("a", 5);
            assertThrows(IOException.class, from::takeSnapshot);
        }
        assertEquals(
                List.of("state-0000000000000001", "state-0000000000000001.live"), names("from"));
    }

    @Test
    public void whatWasInstalledIsThereAfterARestartAndWhatWasBeforeIsNot() throws Exception {
        try (StateDirectories from = open("from")) {
            var source = new SourceState(from).puts("a", 50);
            try (StateDirectories to = open("to")) {
                new SourceState(to).puts("old", 10);
                Manifest manifest = from.takeSnapshot().orElseThrow();
                source.sendTo(manifest, to);
                to.finish(manifest.id());
                to.install(manifest.id());
                to.retire();
            }
        }
        assertEquals(List.of("state-0000000000000002", "state-0000000000000002.live"), names("to"));
        try (StateDirectories to = open("to")) {
            var state = new KeyValueMachine(to.live());
            assertEquals(new LogId(3, 50), state.applied());
            assertEquals(new LogId(3, 50), to.durableApplied());
            assertEquals(Optional.empty(), SourceState.get(state, "old0"));
        }
    }

    @Test
    public void aStateThatDoesNotOpenStaysUntilACheckedSnapshotIsInstalled() throws Exception {
        try (StateDirectories to = open("to")) {
            new SourceState(to).puts("old", 10);
            assertTrue(to.flush());
        }
        States states = states("to");
        Disk damaged = states.disk().directory("state-0000000000000001");
        List<Disk.Name> files = damaged.list();
        try (StateDirectories from = open("from");
                StateDirectories to =
                        StateDirectories.ofDamaged(
                                states.disk(),
                                states.stores(),
                                StateKind.KEY_VALUE,
                                "a wrong checksum",
                                0)) {
            var source = new SourceState(from).puts("a", 50);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.sendTo(manifest, to);
            assertEquals(Optional.empty(), to.finish(manifest.id()));
            assertEquals(Set.copyOf(files), Set.copyOf(damaged.list()));

            to.install(manifest.id());
            to.retire();
        }
        assertEquals(List.of("state-0000000000000002", "state-0000000000000002.live"), names("to"));
    }

    /** Pitfall 70: two in quick succession, from one sender. */
    @Test
    public void aSecondSnapshotTakesTheFirstOnesPlace() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from);
            for (String prefix : List.of("a", "b")) {
                source.puts(prefix, 50);
                Manifest manifest = from.takeSnapshot().orElseThrow();
                source.sendTo(manifest, to);
                assertEquals(Optional.empty(), to.finish(manifest.id()));
                to.install(manifest.id());
                to.retire();
            }
            var state = new KeyValueMachine(to.live());
            assertEquals(Optional.of(Bytes.utf8("b value 0")), SourceState.get(state, "b0"));
            assertEquals(new LogId(3, 100), state.applied());
        }
    }

    @Test
    public void theStateThatWasReplacedIsReadableUntilItIsRetired() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 5);
            var old = new SourceState(to).puts("old", 2).state;
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.sendTo(manifest, to);
            to.finish(manifest.id());
            KeyValueView view = old.view();
            to.install(manifest.id());
            assertTrue(view.get(Keyspaces.DEFAULT, Bytes.utf8("old0")).isPresent());
            to.retire();
            assertThrows(
                    IllegalStateException.class,
                    () -> view.get(Keyspaces.DEFAULT, Bytes.utf8("old0")));
        }
    }

    /** Pitfall 75: one bit flips in transit, after all other checks. */
    @Test
    public void aCorruptFileIsRequestedAgain() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 50);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            to.begin(manifest);
            int file = largest(manifest);
            int length = (int) manifest.files().get(file).bytes();
            byte[] content = from.read(manifest.id(), file, 0, length).orElseThrow().toArray();
            content[length / 2] ^= 1;
            assertEquals(0, to.write(manifest.id(), file, 0, Bytes.wrap(content)));
            assertEquals(Optional.of("some of its files are missing"), to.finish(manifest.id()));
            source.sendTo(manifest, to);
            assertEquals(Optional.empty(), to.finish(manifest.id()));
        }
    }

    /** Pitfall 70: a chunk that comes twice, too early or too long is not what comes next. */
    @Test
    public void aChunkOutOfOrderIsNotWritten() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            new SourceState(from).puts("a", 50);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            Bytes id = manifest.id();
            to.begin(manifest);
            int file = largest(manifest);
            int length = (int) manifest.files().get(file).bytes();
            int half = length / 2;
            Bytes first = from.read(id, file, 0, half).orElseThrow();
            Bytes second = from.read(id, file, half, length - half).orElseThrow();
            assertEquals(0, to.write(id, file, half, second), "too early");
            assertEquals(half, to.write(id, file, 0, first));
            assertEquals(half, to.write(id, file, 0, Bytes.wrap(new byte[half])), "twice");
            assertEquals(half, to.write(id, file, half, Bytes.wrap(new byte[length])), "too long");
            assertEquals(length, to.write(id, file, half, second));
        }
    }

    private static int largest(Manifest manifest) {
        return IntStream.range(0, manifest.files().size())
                .reduce((a, b) ->
                        manifest.files().get(a).bytes() >= manifest.files().get(b).bytes() ? a : b)
                .orElseThrow();
    }

    /** Its index, its term and its content belong together, or it is not taken. */
    @Test
    public void aSnapshotWithAWrongIndexIsRefused() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 5);
            Manifest taken = from.takeSnapshot().orElseThrow();
            var forged = new Manifest(new LogId(3, 6), taken.revision(), taken.files());
            to.begin(forged);
            for (int file = 0; file < taken.files().size(); file++) {
                int length = (int) taken.files().get(file).bytes();
                if (length == 0) continue;
                Bytes content = from.read(taken.id(), file, 0, length).orElseThrow();
                to.write(forged.id(), file, 0, content);
            }
            assertTrue(to.finish(forged.id()).isPresent());
            assertEquals(0, new KeyValueMachine(to.live()).applied().index());
            source.sendTo(taken, to);
            assertEquals(Optional.empty(), to.finish(taken.id()), "the next one is taken");
        }
    }

    /** Content counts and names do not: what came for one snapshot serves the next. */
    @Test
    public void dataReceivedBeforeARestartIsNotRequestedAgain() throws Exception {
        try (StateDirectories from = open("from")) {
            var source = new SourceState(from).puts("a", 200);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            try (StateDirectories to = open("to")) {
                source.sendTo(manifest, to);
            }
            try (StateDirectories to = open("to")) {
                assertEquals(
                        manifest.files().stream().map(SnapshotFile::bytes).toList(),
                        to.begin(manifest));
                assertEquals(Optional.empty(), to.finish(manifest.id()));
            }
        }
    }

    /** Reading ten GiB through takes its time, and so a restart often falls into it. */
    @Test
    public void dataBeingCheckedBeforeARestartIsNotRequestedAgain() throws Exception {
        try (StateDirectories from = open("from")) {
            var source = new SourceState(from).puts("a", 500);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            try (StateDirectories to = open("to")) {
                source.sendTo(manifest, to);
                assertEquals(Optional.empty(), to.finish(manifest.id()));
            }
            try (StateDirectories to = open("to")) {
                assertEquals(
                        manifest.files().stream().map(SnapshotFile::bytes).toList(),
                        to.begin(manifest));
                source.sendTo(manifest, to);
                assertEquals(Optional.empty(), to.finish(manifest.id()));
                var state = new KeyValueMachine(to.install(manifest.id()));
                assertEquals(
                        Optional.of(Bytes.utf8("a value 499")), SourceState.get(state, "a499"));
            }
        }
    }

    /**
     * The names by hash are of no use once the state is live, and would keep the space of old
     * files.
     */
    @Test
    public void hashNamesAreRemovedAfterAnInstall() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 50);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.sendTo(manifest, to);
            assertEquals(Optional.empty(), to.finish(manifest.id()));
            to.install(manifest.id());
            to.retire();
            Disk live = states("to").disk().directory(StateNames.state(2));
            for (SnapshotFile file : manifest.files()) {
                assertFalse(
                        live.list().contains(new Disk.Name(IncomingSnapshot.name(file), true)),
                        file::toString);
            }
        }
    }

    @Test
    public void anExistingFileCanBeHardLinked() throws Exception {
        StateDisk disk = states("from").disk();
        try (DiskFile file = disk.directory("a").create("one", 0)) {
            file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            file.sync();
        }
        disk.directory("b");
        assertTrue(disk.hardLink("a", "one", "b", "other"));
        assertFalse(disk.hardLink("a", "two", "b", "another"));
        disk.deleteDirectory("a");
        try (DiskFile file = disk.directory("b").open("other")) {
            assertEquals(3, file.size());
        }
    }

    @Test
    public void whatIsReleasedOrLeftBehindIsDeleted() throws Exception {
        try (StateDirectories from = open("from")) {
            new SourceState(from).puts("a", 5);
            Manifest first = from.takeSnapshot().orElseThrow();
            new SourceState(from).puts("b", 5);
            assertTrue(from.takeSnapshot().isPresent());
            from.release(first.id());
            assertEquals(Optional.empty(), from.read(first.id(), 0, 0, 1));
            assertFalse(names("from").contains("checkpoint-1"));
            assertTrue(names("from").contains("checkpoint-2"));
        }
        open("from").close();
        assertFalse(names("from").contains("checkpoint-2"));
    }

    /** Two users may hold one snapshot, and the first release must not delete it. */
    @Test
    public void whatWasTakenTwiceIsThereUntilItIsReleasedTwice() throws Exception {
        try (StateDirectories from = open("from")) {
            new SourceState(from).puts("a", 5);
            assertTrue(from.flush());
            Bytes shared = takeTwice(from);
            assertEquals(1, checkpoints("from"));
            from.release(shared);
            assertEquals(1, checkpoints("from"));
            from.release(shared);
            assertEquals(0, checkpoints("from"));
        }
    }

    /** A compaction may rewrite a store's files between two snapshots, even without a write. */
    private static Bytes takeTwice(StateDirectories states) throws IOException {
        Bytes held = states.takeSnapshot().orElseThrow().id();
        for (int attempt = 0; attempt < 10; attempt++) {
            Bytes next = states.takeSnapshot().orElseThrow().id();
            if (next.equals(held)) return held;
            states.release(held);
            held = next;
        }
        throw new AssertionError("each snapshot differs, although nothing is written");
    }

    private long checkpoints(String node) throws Exception {
        return names(node).stream().filter(name -> name.startsWith("checkpoint-")).count();
    }

    @Test
    public void nothingIsTakenOfAStateThatHasAppliedNothing() throws Exception {
        try (StateDirectories from = open("from")) {
            assertEquals(Optional.empty(), from.takeSnapshot());
        }
    }

    @Test
    public void whatIsDroppedLeavesNothingBehind() throws Exception {
        try (StateDirectories from = open("from");
                StateDirectories to = open("to")) {
            var source = new SourceState(from).puts("a", 5);
            Manifest manifest = from.takeSnapshot().orElseThrow();
            source.sendTo(manifest, to);
            to.finish(manifest.id());
            to.drop();
            assertEquals(
                    List.of("state-0000000000000001", "state-0000000000000001.live"), names("to"));
        }
    }
}
