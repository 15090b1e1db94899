package io.quorate.boot.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

@Isolated
class DataDirectoryTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final long CLUSTER = 0xfedc_ba98_7654_3210L;

    @TempDir Path temporary;
    private Path path;

    @BeforeEach
    void choosePath() {
        path = temporary.resolve("a").resolve("b");
    }

    @Test
    void aNewDirectoryIsMadeForItsOwnerAloneAndReopens() throws IOException {
        long incarnation;
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            incarnation = made.incarnation();
            assertNotEquals(0, incarnation);
            assertTrue(Files.isDirectory(made.journal()));
            assertTrue(Files.isDirectory(made.store()));
            assertEquals("rwx------", permissions(path));
            assertEquals(List.of(), made.warnings());
        }
        try (var again = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            assertEquals(incarnation, again.incarnation());
        }
    }

    @Test
    void theLocaleOfTheMachineIsNotWrittenDown() throws IOException {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
            try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
                made.knownPeers().register(N2, 1);
            }
            DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        } finally {
            Locale.setDefault(before);
        }
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
    }

    @Test
    void everyDirectoryHasAnIncarnationOfItsOwn() throws IOException {
        try (var one = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT);
                var other =
                        DataDirectory.open(temporary.resolve("c"), N1, CLUSTER, EngineKind.RAFT)) {
            assertNotEquals(one.incarnation(), other.incarnation());
        }
    }

    @Test
    void aDirectoryInUseIsRefusedAndFreeOnceClosed() throws IOException {
        var open = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT);
        assertRefused("is in use by another kvd");
        open.close();
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
    }

    @Test
    void aRefusedOpeningKeepsNoLock() throws IOException {
        DataDirectory.open(path, N2, CLUSTER, EngineKind.RAFT).close();
        assertRefused("belongs to node n2, and this is node n1");
        DataDirectory.open(path, N2, CLUSTER, EngineKind.RAFT).close();
    }

    @Test
    void anotherClustersDirectoryIsRefusedWithBothIdsAndTheFlagsToLookAt() throws IOException {
        DataDirectory.open(path, N1, 0x1234L, EngineKind.RAFT).close();
        String why = assertRefused("belongs to cluster 0000000000001234");
        assertTrue(why.contains("this is cluster fedcba9876543210"), why);
        assertTrue(why.contains("--initial-cluster or --cluster-name"), why);
        assertTrue(why.contains("--initial-cluster n1=FIRST-PEER-ADDRESS"), why);
    }

    @Test
    void theDirectoryOfAnotherEngineIsRefused() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.PAXOS).close();
        assertRefused("was made with --engine paxos");
        DataDirectory.open(path, N1, CLUSTER, EngineKind.PAXOS).close();
        assertTrue(Files.readString(path.resolve("identity")).contains("format 2"));

        Path ofRaft = temporary.resolve("raft");
        DataDirectory.open(ofRaft, N1, CLUSTER, EngineKind.RAFT).close();
        var refused =
                assertThrows(
                        DataDirectoryException.class,
                        () -> DataDirectory.open(ofRaft, N1, CLUSTER, EngineKind.PAXOS));
        assertTrue(
                refused.getMessage().contains("was made with --engine raft"), refused.getMessage());
    }

    @Test
    void theFormatRisesWithTheFirstRoster() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        var before = IdentityFile.read(path);
        assertTrue(Files.readString(path.resolve("identity")).contains("format 1"));
        RosterFile.read(path, N1).write(path);
        assertTrue(Files.readString(path.resolve("identity")).contains("format 2"));
        assertEquals(before, IdentityFile.read(path));
    }

    @Test
    void theFormatRisesWithTheClusterVersionAndNeverFalls() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        var before = IdentityFile.read(path);
        IdentityFile.raiseFormat(path, IdentityFile.formatOf(8));
        assertTrue(Files.readString(path.resolve("identity")).contains("format 1"));
        IdentityFile.raiseFormat(path, IdentityFile.formatOf(9));
        RosterFile.read(path, N1).write(path);
        assertTrue(Files.readString(path.resolve("identity")).contains("format 3"));
        assertEquals(before, IdentityFile.read(path));
    }

    @Test
    void aLaterFormatIsRefusedEvenWithAnotherChecksum() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        Files.writeString(
                path.resolve("identity"), "quorate data directory, format 30\nsha-256: 00\n");
        assertRefused("has format 30 of a later version");
    }

    @Test
    void everyFlippedBitOfTheIdentityIsNoticed() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        Path identity = path.resolve("identity");
        byte[] sound = Files.readAllBytes(identity);
        for (int bit = 0; bit < sound.length * 8; bit++) {
            byte[] damaged = sound.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(identity, damaged);
            String why = assertThrows(DataDirectoryException.class, this::open).getMessage();
            assertTrue(
                    why.contains("is damaged") || why.contains("of a later version"),
                    "bit " + bit + ": " + why);
        }
    }

    @Test
    void everyTruncationOfTheIdentityIsNoticed() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        Path identity = path.resolve("identity");
        byte[] sound = Files.readAllBytes(identity);
        for (int length = 0; length < sound.length; length++) {
            Files.write(identity, Arrays.copyOf(sound, length));
            assertRefused("'identity' is damaged");
        }
    }

    @Test
    void aDirectoryWhoseIdentityWasDeletedIsNotTakenForANewOne() throws IOException {
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            Files.writeString(made.journal().resolve("segment"), "votes");
        }
        Files.delete(path.resolve("identity"));
        assertRefused("holds a 'journal' but its 'identity' is missing");
    }

    @Test
    void aDirectoryWhoseJournalOrStoreWasDeletedIsRefused() throws IOException {
        for (String part : List.of("journal", "store")) {
            path = temporary.resolve("without-" + part);
            DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
            Files.delete(path.resolve(part));
            assertRefused("'" + part + "' is missing");
        }
    }

    @Test
    void aStartInterruptedBeforeTheIdentityWasWrittenResumes() throws IOException {
        Files.createDirectories(path.resolve("journal"));
        Files.writeString(path.resolve("lock"), "");
        Files.writeString(path.resolve("identity.new"), "quorate da");
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            assertTrue(Files.isDirectory(made.store()));
        }
        try (Stream<Path> files = Files.list(path)) {
            var names = files.map(file -> file.getFileName().toString()).sorted().toList();
            assertEquals(List.of("identity", "journal", "lock", "store"), names);
        }
    }

    @Test
    void somebodyElsesDirectoryIsLeftAsItIs() throws IOException {
        Files.createDirectories(path);
        Files.writeString(path.resolve("thesis.txt"), "precious");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertRefused("holds files such as 'thesis.txt'");
        assertEquals("rwxr-xr-x", permissions(path));
        assertFalse(Files.exists(path.resolve("lock")));
    }

    @Test
    void aDirectoryOpenToOthersIsClosedToThem() throws IOException {
        DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT).close();
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-x--x"));
        try (var again = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            assertEquals(1, again.warnings().size());
            assertTrue(again.warnings().getFirst().contains("(rwxr-x--x)"));
        }
        assertEquals("rwx------", permissions(path));
    }

    @Test
    void aFileOrADanglingLinkInItsPlaceIsRefused() throws IOException {
        Files.createDirectories(path.getParent());
        Files.writeString(path, "");
        assertRefused("not a directory");
        Files.delete(path);
        Files.createSymbolicLink(path, temporary.resolve("nowhere"));
        assertRefused("not a directory");
    }

    @Test
    void aPlaceThatCannotBeWrittenIsRefused() {
        path = Path.of("/proc/quorate-test");
        assertRefused("cannot be read and written");
    }

    @Test
    void peersAreRememberedInTheirIncarnation() throws IOException {
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            assertTrue(made.knownPeers().isEmpty());
            assertEquals(Optional.empty(), made.knownPeers().register(N2, -7));
            assertEquals(Optional.empty(), made.knownPeers().register(N2, -7));
            made.knownPeers().register(new NodeId("n3"), 8);
        }
        try (var again = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            assertEquals(Optional.of(-7L), again.knownPeers().register(N2, 1));
            assertEquals(Optional.of(8L), again.knownPeers().register(new NodeId("n3"), 1));
        }
    }

    @Test
    void aPeerIsNeverRewrittenToAnotherIncarnation() throws IOException {
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            KnownPeers peers = made.knownPeers();
            peers.register(N2, 1);
            assertEquals(Optional.of(1L), peers.register(N2, 2));
            assertEquals(Optional.empty(), peers.register(N2, 1));
        }
    }

    @Test
    void aDamagedListOfPeersIsRefused() throws IOException {
        try (var made = DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT)) {
            made.knownPeers().register(N2, 1);
        }
        Path peers = path.resolve("peers");
        Files.writeString(peers, Files.readString(peers).replace("n2", "n3"));
        assertRefused("'peers' is damaged");
    }

    private DataDirectory open() throws DataDirectoryException {
        return DataDirectory.open(path, N1, CLUSTER, EngineKind.RAFT);
    }

    private String assertRefused(String part) {
        var refused = assertThrows(DataDirectoryException.class, this::open);
        assertTrue(refused.getMessage().contains(part), refused.getMessage());
        assertTrue(refused.getMessage().contains(path.toString()), refused.getMessage());
        return refused.getMessage();
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
