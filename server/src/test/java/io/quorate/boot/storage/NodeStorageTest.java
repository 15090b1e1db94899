package io.quorate.boot.storage;

import static io.quorate.core.command.KeyspaceLoss.Extent.LOST;
import static io.quorate.core.command.KeyspaceLoss.Extent.MINORITY;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.NodeFlags;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.Zones;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.standby.PromotionState;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A starting node checks that its journal and store exist and are its own. */
final class NodeStorageTest {

    private static final String MEMBERS = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";
    private static final NodeId N2 = new NodeId("n2");
    private static final GroupId ORDERS = new GroupId(2);
    private static final NodeId N4 = new NodeId("n4");
    private static final Map<NodeId, String> ADDRESSES =
            Map.of(
                    new NodeId("n1"),
                    "127.0.0.1:7201",
                    new NodeId("n3"),
                    "127.0.0.1:7203",
                    N4,
                    "127.0.0.1:7204");

    @TempDir Path directory;

    private KvdConfig config(String node) {
        List<String> flags =
                List.of(
                        "--id",
                        node,
                        "--initial-cluster",
                        MEMBERS,
                        "--data-dir",
                        directory.resolve(node).toString(),
                        "--journal-segment-size",
                        "8MiB");
        return NodeFlags.config(flags);
    }

    private interface Use {
        void of(NodeStorage storage) throws IOException;
    }

    private void start(String node, Use use) throws Exception {
        NodeStorage storage = NodeStorage.open(config(node), StoreListener.NONE);
        use.of(storage);
        storage.journal().close();
        storage.close();
    }

    /** Votes, acknowledges three entries, and has met n2. */
    private static void takePart(NodeStorage storage) throws IOException {
        storage.directory().knownPeers().register(N2, 7);
        List<Entry> entries = List.of(Entry.noOp(4, 1), Entry.noOp(4, 2), Entry.noOp(4, 3));
        storage.journal()
                .write(
                        List.of(
                                new GroupAppend(
                                        GroupId.FIRST,
                                        List.of(
                                                new JournalRecord.Promised(
                                                        new HardState(4, Optional.of(N2))),
                                                new JournalRecord.Written(entries)))));
    }

    private String survive() throws StartupException {
        return SoleSurvivor.recover(config("n1"), _ -> {});
    }

    private void assertRefused(String node, String why) {
        var refused =
                assertThrows(
                        StartupException.class,
                        () -> NodeStorage.open(config(node), StoreListener.NONE));
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
    }

    private void emptyJournal(String node) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(node).resolve("journal"))) {
            for (Path file : files.toList()) Files.delete(file);
        }
    }

    /** Its store is empty still, so nothing else could tell. */
    @Test
    void aYoungNodeWhoseJournalIsGoneDoesNotForgetItsVote() throws Exception {
        start("n1", NodeStorageTest::takePart);
        emptyJournal("n1");
        assertRefused("n1", "it is missing, and with it the votes");
    }

    @Test
    void theJournalOfAnotherNodeIsRefused() throws Exception {
        start("n1", NodeStorageTest::takePart);
        start("n2", NodeStorageTest::takePart);
        Path its = directory.resolve("n1").resolve("journal");
        Files.move(its, directory.resolve("kept"));
        Files.move(directory.resolve("n2").resolve("journal"), its);
        assertRefused("n1", "and this node needs journal");
    }

    /** In every version, a node that had met a peer had a journal. */
    @Test
    void anOldDirectoryGetsAJournalBindingIfItsJournalExists() throws Exception {
        start("n1", NodeStorageTest::takePart);
        Files.delete(directory.resolve("n1").resolve(JournalBinding.FILE));
        start(
                "n1",
                storage -> assertEquals(new DataDirStatus.Confirmed(), storage.binding().status()));
        assertTrue(Files.exists(directory.resolve("n1").resolve(JournalBinding.FILE)));
        Files.delete(directory.resolve("n1").resolve(JournalBinding.FILE));
        emptyJournal("n1");
        assertRefused("n1", "it is missing");
    }

    @Test
    void aFirstStartThatWasCutShortIsMadeAgain() throws Exception {
        start("n1", storage -> assertEquals(new DataDirStatus.New(), storage.binding().status()));
        Files.delete(directory.resolve("n1").resolve(JournalBinding.FILE));
        start("n1", storage -> assertEquals(new DataDirStatus.New(), storage.binding().status()));
        Files.delete(directory.resolve("n1").resolve(JournalBinding.FILE));
        emptyJournal("n1");
        start("n1", storage -> assertEquals(new DataDirStatus.New(), storage.binding().status()));
    }

    @Test
    void theSoleSurvivorOfAClusterGoesOnWithItsWholeLog() throws Exception {
        start("n1", NodeStorageTest::takePart);
        String said = survive();
        assertTrue(said.contains("up to entry 3 of term 4"), said);
        start(
                "n1",
                storage -> {
                    List<Entry> tail = storage.first().recovered().tail();
                    assertEquals(4, tail.size());
                    Members members = Members.of(tail.getLast());
                    assertTrue(members.isOnlyVoter(new NodeId("n1")), "" + members);
                    assertEquals(Set.of(new NodeId("n1")), members.ids());
                    assertTrue(members.isRemoved(N2), "" + members);
                    assertEquals(5, storage.first().recovered().hardState().round());
                });
        assertEquals("n1 is already the only member", survive());
    }

    @Test
    void aSoleSurvivorFirstSaysWhatItGivesUpAndRecordsAnEmptyGroupAsLost() throws Exception {
        start("n1", NodeStorageTest::createOrders);
        Consumer<String> interrupt =
                _ -> {
                    throw new CancellationException();
                };
        assertThrows(
                CancellationException.class, () -> SoleSurvivor.recover(config("n1"), interrupt));

        List<String> said = new ArrayList<>();
        SoleSurvivor.recover(config("n1"), said::add);

        assertEquals(
                List.of(
                        "n1 removes n2, n3, whose disks may hold more, and gives up:",
                        "  default, and the other keyspaces of group 1: the writes after entry 2",
                        "  orders: all keys, because n1 has no usable copy of them. Restore it,"
                                + " or see 'kvctl keyspace recover'"),
                said);
        assertEquals("n1 is already the only member", survive());
        start(
                "n1",
                storage -> {
                    KeyValueMachine state = applyTail(storage);
                    assertTrue(state.directory().isLost(ORDERS));
                    assertEquals(
                            Map.of(
                                    1L,
                                    List.of(
                                            KeyspaceLoss.of("default", MINORITY),
                                            KeyspaceLoss.of("orders", LOST))),
                            state.losses());
                });
    }

    /** The node opens the group only when it has started alone, and applied its creation. */
    @Test
    void aSecondRunRecordsAGroupAsLostThatTheFirstDidNotKnow() throws Exception {
        Path roster = directory.resolve("n1").resolve(RosterFile.FILE);
        start("n1", NodeStorageTest::createOrders);
        Files.move(roster, directory.resolve("later"));
        survive();
        Files.move(directory.resolve("later"), roster);
        start("n1", storage -> append(storage, Entry.noOp(6, 5)));

        survive();

        start(
                "n1",
                storage -> {
                    KeyValueMachine state = applyTail(storage);
                    assertTrue(state.directory().isLost(ORDERS));
                    assertEquals(List.of(KeyspaceLoss.of("orders", LOST)), state.losses().get(2L));
                });
    }

    /** Group 1 has created a group on all members, of which this node has received nothing. */
    private static void createOrders(NodeStorage storage) throws IOException {
        Members founders = storage.first().recovered().members();
        var create =
                new Command.CreateRoutedKeyspace(
                        new Command.CreateKeyspace(
                                "orders", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                        new Route.InGroup(EngineKind.RAFT, founders));
        var raise = new Command.RaiseVersion(ClusterVersion.NEWEST);
        List<Entry> entries =
                List.of(
                        Entry.command(4, 1, CommandCodec.encode(raise)),
                        Entry.command(4, 2, CommandCodec.encode(create)));
        for (Entry entry : entries) append(storage, entry);
        KeyValueMachine state = storage.first().state();
        assertTrue(state.apply(entries).isPresent());
        assertTrue(storage.first().directories().flush());
        new RosterFile(state.directory(), 0).write(storage.directory().path());
    }

    private static void append(NodeStorage storage, Entry entry) throws IOException {
        var written = new JournalRecord.Written(List.of(entry));
        storage.journal().write(List.of(new GroupAppend(GroupId.FIRST, List.of(written))));
    }

    private static KeyValueMachine applyTail(NodeStorage storage) {
        KeyValueMachine state = storage.first().state();
        for (Entry entry : storage.first().recovered().tail())
            assertTrue(state.apply(List.of(entry)).isPresent());
        return state;
    }

    @Test
    void aSoleSurvivorKeepsTheDirectoryWhoseEntriesLieBehindAHole() throws Exception {
        start("n1", NodeStorageTest::takePart);
        start("n1", storage -> append(storage, Entry.command(4, 4, Bytes.utf8("the damaged"))));
        start("n1", storage -> append(storage, Entry.noOp(4, 5)));
        KeyspaceLocation ring = ringOn(new NodeId("n1"));
        var carts =
                new Keyspace(
                        2,
                        "carts",
                        1,
                        Keyspace.Replication.QUORUM,
                        KeyspaceLimits.NONE,
                        Usage.NONE,
                        Keyspace.Stage.LIVE);
        new RosterFile(Directory.EMPTY.with(carts, ring.route()), 0).write(directory.resolve("n1"));
        try (Stream<Path> files = Files.list(directory.resolve("n1").resolve("journal"))) {
            for (Path file : files.toList())
                Files.writeString(
                        file,
                        Files.readString(file, ISO_8859_1).replace("the damaged", "The damaged"),
                        ISO_8859_1);
        }

        survive();

        start(
                "n1",
                storage -> {
                    KeyValueMachine state = applyTail(storage);
                    assertEquals(Optional.of(carts), state.keyspaces().named("carts"));
                    assertEquals(Optional.empty(), storage.first().recovered().hole());
                    assertTrue(
                            state.directory().version() > storage.roster().directory().version());
                });
    }

    @Test
    void aSecondRunFencesTheOldMembersIfTheFirstEndedAfterItsJournalWrite() throws Exception {
        start("n1", NodeStorageTest::takePart);
        Path dataDir = directory.resolve("n1");
        // A directory in the file's place makes the last step of the run fail.
        Path obstacle = dataDir.resolve(PromotionFile.FILE);
        assertThrows(
                StartupException.class,
                () -> SoleSurvivor.recover(config("n1"), _ -> obstacle.toFile().mkdir()));
        Files.delete(obstacle);

        assertEquals("n1 is already the only member", survive());

        assertFalse(PromotionFile.read(dataDir).plan().orElseThrow().includes(N2));
    }

    @Test
    void aSoleSurvivorThatCannotWriteItsPromotionFileLeavesItsJournalAlone() throws Exception {
        start("n1", NodeStorageTest::takePart);
        Path obstacle = Files.createDirectory(directory.resolve("n1/promotion.next.new"));
        assertThrows(StartupException.class, this::survive);
        Files.delete(obstacle);

        start("n1", storage -> assertEquals(3, storage.first().recovered().tail().size()));
    }

    @Test
    void aFencedSoleSurvivorWarnsOfTwoClusters() throws Exception {
        start("n1", NodeStorageTest::takePart);
        Members other = Members.withoutAddresses(List.of(N2), List.of()).inEpoch(1);
        PromotionFile.write(directory.resolve("n1"), PromotionState.ofSurvivor("default", other));

        List<String> said = new ArrayList<>();
        SoleSurvivor.recover(config("n1"), said::add);

        assertTrue(said.getFirst().contains("n2 went on as the sole survivor"), said::toString);
    }

    /** The power failed when a snapshot was durable, and the term that came with it was not. */
    @Test
    void aSoleSurvivorGoesOnInATermAfterThatOfItsState() throws Exception {
        start("n1", NodeStorageTest::takePart);
        start(
                "n1",
                storage -> {
                    List<Entry> entries = List.of(Entry.noOp(9, 1), Entry.noOp(9, 2));
                    assertTrue(storage.first().state().apply(entries).isPresent());
                    assertTrue(storage.first().directories().flush());
                });
        survive();
        start(
                "n1",
                storage -> assertEquals(10, storage.first().recovered().tail().getLast().term()));
    }

    /** A node that starts reads only the end of a long log, and who the members are before it. */
    @Test
    void aSoleSurvivorKnowsWhoWasRemovedHoweverMuchWasWrittenSince() throws Exception {
        start("n1", NodeStorageTest::takePart);
        start("n1", NodeStorageTest::removeN2AndWriteMuch);
        survive();
        start(
                "n1",
                storage -> {
                    Members members = Members.of(storage.first().recovered().tail().getLast());
                    assertTrue(members.isRemoved(N2), "" + members);
                    assertTrue(members.isRemoved(N4), "" + members);
                });
    }

    /** More than is read at a start, behind an entry that puts n4 into the place of n2. */
    private static void removeN2AndWriteMuch(NodeStorage storage) throws IOException {
        var without = new TargetMembership(new TreeMap<>(ADDRESSES), new TreeMap<>());
        Members now = storage.first().recovered().members().towards(without).settled();
        List<Entry> entries = new ArrayList<>(List.of(now.entry(4, 4)));
        for (int i = 5; i < 45; i++) {
            entries.add(Entry.command(4, i, Bytes.wrap(new byte[1 << 20])));
        }
        var written = new JournalRecord.Written(entries);
        storage.journal().write(List.of(new GroupAppend(GroupId.FIRST, List.of(written))));
    }

    @Test
    void aRingThatDoesNotOpenStopsNoPromotion() throws Exception {
        KvdConfig config = config("n1");
        KeyspaceLocation ring = ringOn(config.id());
        NodeStorage storage = NodeStorage.open(config, StoreListener.NONE);
        var promoting =
                new StartupLogs(
                        storage.journal(),
                        GroupStorage.LogSource.NONE,
                        config.id(),
                        NodeStorage.Purpose.SERVING,
                        true,
                        true);
        var opener =
                new GroupStorage.Opener(config, storage.budgets(), StoreListener.NONE, promoting);
        opener.ring(ring).directories().close();
        Path files = RosterFile.statePath(config.node().dataDir(), ring.group());
        try (Stream<Path> all = Files.walk(files)) {
            Path current = all.filter(its -> its.endsWith("CURRENT")).findAny().orElseThrow();
            Files.writeString(current, "damaged");
        }
        try (var directories = opener.ring(ring).directories()) {
            assertTrue(directories.wasUnopened());
        }
        storage.journal().close();
        storage.close();
    }

    private static KeyspaceLocation ringOn(NodeId node) {
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Bytes secret = Bytes.wrap(new byte[Ring.SECRET_BYTES]);
        var route = new Route.OnRing(Ring.create(settings, secret, List.of(node), Zones.NONE));
        return new KeyspaceLocation(new GroupId(2), Keyspace.ofDefault(Usage.NONE), route);
    }

    @Test
    void aNodeWithoutDataCannotBeTheSoleSurvivor() {
        var refused = assertThrows(StartupException.class, () -> survive());
        assertTrue(refused.getMessage().contains("there is no data in"), refused.getMessage());
        assertFalse(Files.exists(directory.resolve("n1")), "nothing has changed");
    }
}
