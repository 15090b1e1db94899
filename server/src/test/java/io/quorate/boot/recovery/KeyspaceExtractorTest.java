package io.quorate.boot.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.file.FileStateDisk;
import io.quorate.adapter.rocks.RocksLimits;
import io.quorate.adapter.rocks.RocksStores;
import io.quorate.boot.exit.StartupException;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.InitialState;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.v1.SavedLease;
import io.quorate.wire.KeyspaceFile;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

@Tag("slow")
class KeyspaceExtractorTest {

    private static final long SECOND = 1_000_000_000L;
    private static final int SIDE = 2;

    @TempDir static Path saved;
    @TempDir Path output;

    /**
     * Group 1 with 'side', the ring 'carts', 'orders' in group 3, and 'drafts', which is loading.
     */
    @BeforeAll
    static void save() throws IOException {
        try (StateDirectories first = states("first");
                StateDirectories orders = states("orders");
                StateDirectories drafts = states("drafts")) {
            apply(
                    first,
                    create("side"),
                    new Command.GrantLease(7, 60 * SECOND),
                    new Command.GrantLease(8, 60 * SECOND));
            apply(
                    first,
                    put(SIDE, "a", 1, 8, 0),
                    put(SIDE, "b", 1, 0, 60 * SECOND),
                    put(Keyspaces.DEFAULT, "c", 1, 7, 0),
                    new Command.Clock(20 * SECOND));
            var ring =
                    Ring.create(
                            new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS),
                            Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                            List.of(new NodeId("n1")),
                            Zones.NONE);
            var inGroup = new Route.InGroup(EngineKind.RAFT, Members.NONE);
            apply(
                    first,
                    new Command.CreateRoutedKeyspace(create("carts"), new Route.OnRing(ring)),
                    new Command.CreateRoutedKeyspace(create("orders"), inGroup),
                    new Command.CreateRoutedKeyspace(create("drafts"), inGroup));
            int id = begin(orders, first, "orders");
            apply(
                    orders,
                    new Command.GrantLease(9, 60 * SECOND),
                    put(id, "a", 1 << 20, 0, 0),
                    put(id, "b", 1 << 20, 0, 0));
            apply(
                    drafts,
                    new Command.Load(
                            begin(drafts, first, "drafts"), "etcd", 5, new LoadStep.Begin()));
            // The ring's part is only passed over, so any bytes can stand for it.
            List<byte[]> parts = List.of(part(first), part(drafts), part(orders), part(drafts));
            Files.write(
                    saved.resolve("file"), BackupFiles.ofGroups(1, parts.toArray(byte[][]::new)));
            BackupFiles.writeDirectory(saved.resolve("directory"), parts, 1, 3);
        }
    }

    private static StateDirectories states(String name) throws IOException {
        Path root = saved.resolve(name);
        return StateDirectories.open(
                FileStateDisk.open(root),
                new RocksStores(root, RocksLimits.DEFAULT),
                StateKind.KEY_VALUE);
    }

    private static int begin(StateDirectories group, StateDirectories first, String name) {
        KeyspaceLocation location =
                new KeyValueMachine(first.live(), 0).directory().named(name).orElseThrow();
        assertTrue(InitialState.writeIfAbsent(group.live(), location, 0));
        return location.keyspace().id();
    }

    private static byte[] part(StateDirectories states) throws IOException {
        return BackupFiles.backup(states, states.takeSnapshot().orElseThrow());
    }

    private static Command.CreateKeyspace create(String name) {
        return new Command.CreateKeyspace(
                name, Keyspace.Replication.CONSENSUS, new KeyspaceLimits(50, 0, 0));
    }

    private static Command put(int keyspace, String key, int bytes, long lease, long ttlNanos) {
        return new Command.Put(
                keyspace,
                Bytes.utf8(key),
                Bytes.wrap(new byte[bytes]),
                lease,
                ttlNanos,
                Previous.LEFT_OUT);
    }

    private static void apply(StateDirectories states, Command... commands) {
        var state = new KeyValueMachine(states.live(), 0);
        for (Command command : commands) {
            Entry entry =
                    Entry.command(1, state.applied().index() + 1, CommandCodec.encode(command));
            assertFalse(
                    state.apply(List.of(entry)).orElseThrow().getFirst()
                            instanceof Outcome.Refused);
        }
    }

    private record Extracted(KeyspaceFile.Summary summary, List<SavedLease> leases) {}

    private Extracted extract(String backup, String keyspace) throws Exception {
        Path file = Files.createFile(output.resolve("keyspace"));
        KeyspaceExtractor.run(saved.resolve(backup), keyspace, file);
        assertEquals(List.of(file), left());
        try (var in = Files.newInputStream(file)) {
            var reader = new KeyspaceFile.Reader(in);
            List<SavedLease> leases = new ArrayList<>();
            for (var page = reader.next(); page.isPresent(); page = reader.next())
                leases.addAll(page.get().leases());
            return new Extracted(reader.check(), leases);
        }
    }

    private List<Path> left() throws IOException {
        try (Stream<Path> files = Files.list(output)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "directory"})
    void aKeyspaceWithItsOwnGroupHasAllLeases(String backup) throws Exception {
        Extracted orders = extract(backup, "orders");
        assertEquals(2, orders.summary().keys());
        assertEquals(2, orders.summary().revision());
        assertEquals(50, orders.summary().keyspace().getLimits().getKeysMax());
        assertEquals(List.of(9L), orders.leases().stream().map(SavedLease::getId).toList());
    }

    @Test
    void aKeyspaceOfGroupOneHasOnlyTheLeasesOfItsKeys() throws Exception {
        Extracted side = extract("file", "side");
        assertEquals(2, side.summary().keys());
        assertEquals(8, side.leases().getFirst().getId());
        assertEquals(
                List.of(60_000L, 40_000L),
                side.leases().stream().map(SavedLease::getTtlMs).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "file, carts, kvctl export",
        "file, none, has no keyspace 'none'",
        "file, drafts, was loading",
        "directory, drafts, lacks group-4",
        "missing, orders, does not exist"
    })
    void aRefusalLeavesNothing(String backup, String keyspace, String why) throws IOException {
        var refusal =
                assertThrows(
                        StartupException.class,
                        () ->
                                KeyspaceExtractor.run(
                                        saved.resolve(backup),
                                        keyspace,
                                        output.resolve("keyspace")));
        assertTrue(refusal.getMessage().contains(why), refusal::getMessage);
        assertEquals(List.of(), left());
    }

    @Test
    void aFileWithContentIsKept() throws IOException {
        Path file = Files.writeString(output.resolve("keyspace"), "kept");
        assertThrows(
                StartupException.class,
                () -> KeyspaceExtractor.run(saved.resolve("file"), "orders", file));
        assertEquals("kept", Files.readString(file));
    }
}
