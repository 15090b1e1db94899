package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Promise;
import io.quorate.core.engine.Target;
import io.quorate.replica.Footing;
import io.quorate.replica.journal.Append;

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
import java.util.stream.Stream;

/** A starting node checks that its journal and store exist and are its own. */
final class StorageTest {

    private static final String MEMBERS = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";
    private static final NodeId N2 = new NodeId("n2");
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
        return assertInstanceOf(Kvd.Wish.Run.class, Kvd.read(flags, Map.of())).config();
    }

    private interface Use {
        void of(Storage storage) throws IOException;
    }

    private void start(String node, Use use) throws Exception {
        Storage storage = Storage.open(config(node), StoreListener.NOBODY);
        use.of(storage);
        storage.journal().close();
        storage.close();
    }

    /** Votes, acknowledges three entries, and has met n2. */
    private static void takePart(Storage storage) throws IOException {
        storage.directory().knownPeers().record(N2, 7);
        List<Entry> entries = List.of(Entry.noOp(4, 1), Entry.noOp(4, 2), Entry.noOp(4, 3));
        storage.journal()
                .write(
                        List.of(
                                new Append(
                                        GroupId.FIRST,
                                        List.of(
                                                new Durable.Promised(
                                                        new Promise(4, Optional.of(N2))),
                                                new Durable.Written(entries)))));
    }

    private void assertRefused(String node, String why) {
        var refused =
                assertThrows(
                        CannotStart.class, () -> Storage.open(config(node), StoreListener.NOBODY));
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
        start("n1", StorageTest::takePart);
        emptyJournal("n1");
        assertRefused("n1", "it is missing, and with it the votes");
    }

    @Test
    void theJournalOfAnotherNodeIsRefused() throws Exception {
        start("n1", StorageTest::takePart);
        start("n2", StorageTest::takePart);
        Path its = directory.resolve("n1").resolve("journal");
        Files.move(its, directory.resolve("kept"));
        Files.move(directory.resolve("n2").resolve("journal"), its);
        assertRefused("n1", "and this node needs journal");
    }

    /** In every version, a node that had met a peer had a journal. */
    @Test
    void aDirectoryOfAVersionWithoutTiesGetsThemIfItsJournalIsThere() throws Exception {
        start("n1", StorageTest::takePart);
        Files.delete(directory.resolve("n1").resolve(Ties.FILE));
        start("n1", storage -> assertEquals(new Footing.Sure(), storage.ties().footing()));
        assertTrue(Files.exists(directory.resolve("n1").resolve(Ties.FILE)));
        Files.delete(directory.resolve("n1").resolve(Ties.FILE));
        emptyJournal("n1");
        assertRefused("n1", "it is missing");
    }

    @Test
    void aFirstStartThatWasCutShortIsMadeAgain() throws Exception {
        start("n1", storage -> assertEquals(new Footing.New(), storage.ties().footing()));
        Files.delete(directory.resolve("n1").resolve(Ties.FILE));
        start("n1", storage -> assertEquals(new Footing.New(), storage.ties().footing()));
        Files.delete(directory.resolve("n1").resolve(Ties.FILE));
        emptyJournal("n1");
        start("n1", storage -> assertEquals(new Footing.New(), storage.ties().footing()));
    }

    @Test
    void theSoleSurvivorOfAClusterGoesOnWithItsWholeLog() throws Exception {
        start("n1", StorageTest::takePart);
        String said = SoleSurvivor.make(config("n1"));
        assertTrue(said.contains("up to entry 3 of term 4"), said);
        start(
                "n1",
                storage -> {
                    List<Entry> tail = storage.recovered().tail();
                    assertEquals(4, tail.size());
                    Members members = Members.of(tail.getLast());
                    assertTrue(members.isOnlyVoter(new NodeId("n1")), "" + members);
                    assertEquals(Set.of(new NodeId("n1")), members.ids());
                    assertTrue(members.isRemoved(N2), "" + members);
                    assertEquals(5, storage.recovered().promise().round());
                });
        assertEquals("n1 is already the only member", SoleSurvivor.make(config("n1")));
    }

    /** The power failed when a snapshot was durable, and the term that came with it was not. */
    @Test
    void aSoleSurvivorGoesOnInATermAfterThatOfItsState() throws Exception {
        start("n1", StorageTest::takePart);
        start(
                "n1",
                storage -> {
                    List<Entry> entries = List.of(Entry.noOp(9, 1), Entry.noOp(9, 2));
                    assertTrue(storage.state().apply(entries).isPresent());
                    assertTrue(storage.shelf().flush());
                });
        SoleSurvivor.make(config("n1"));
        start("n1", storage -> assertEquals(10, storage.recovered().tail().getLast().term()));
    }

    /** A node that starts reads only the end of a long log, and who the members are before it. */
    @Test
    void aSoleSurvivorKnowsWhoWasRemovedHoweverMuchWasWrittenSince() throws Exception {
        start("n1", StorageTest::takePart);
        start("n1", StorageTest::removeN2AndWriteMuch);
        SoleSurvivor.make(config("n1"));
        start(
                "n1",
                storage -> {
                    Members members = Members.of(storage.recovered().tail().getLast());
                    assertTrue(members.isRemoved(N2), "" + members);
                    assertTrue(members.isRemoved(N4), "" + members);
                });
    }

    /** More than is read at a start, behind an entry that puts n4 into the place of n2. */
    private static void removeN2AndWriteMuch(Storage storage) throws IOException {
        var without = new Target(new TreeMap<>(ADDRESSES), new TreeMap<>());
        Members now = storage.recovered().members().towards(without).settled();
        List<Entry> entries = new ArrayList<>(List.of(now.entry(4, 4)));
        for (int i = 5; i < 45; i++) {
            entries.add(Entry.command(4, i, Bytes.wrap(new byte[1 << 20])));
        }
        var written = new Durable.Written(entries);
        storage.journal().write(List.of(new Append(GroupId.FIRST, List.of(written))));
    }

    @Test
    void whoeverHoldsNothingSurvivesNothing() {
        var refused = assertThrows(CannotStart.class, () -> SoleSurvivor.make(config("n1")));
        assertTrue(refused.getMessage().contains("there is no data in"), refused.getMessage());
        assertFalse(Files.exists(directory.resolve("n1")), "nothing has changed");
    }
}
