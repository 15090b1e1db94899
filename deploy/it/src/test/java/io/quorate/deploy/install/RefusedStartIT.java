package io.quorate.deploy.install;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.FileTree;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What {@code kvd} refuses to start with: it says why, ends, and has changed nothing. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
class RefusedStartIT {

    private static final int CANNOT_START = 1;
    private static final int USAGE = 2;
    private static final int HALTED = 3;

    private final Path directory = Distribution.freshDirectory("refused-start");

    /** A node that ran alone and holds 200 keys; stopped. Its data is copied, never used. */
    private final KvdNode used = new KvdNode("n1", directory.resolve("used"));

    @BeforeAll
    void runANode() throws IOException {
        Files.createDirectories(directory.resolve("used"));
        used.start(used.member());
        used.awaitReady();
        try (var client = LongTimeoutClient.of(used.clientAddress())) {
            for (int i = 0; i < 200; i++) {
                client.put(Bytes.utf8("key-" + i), Bytes.utf8("value-" + i));
            }
        }
        assertEquals(0, used.terminate(), used.log());
    }

    @AfterAll
    void endTheNode() {
        used.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --frobnicate 1                                                       | --frobnicate
                    --id n1 --id n2                                                      | --id
                    --id n9 --initial-cluster n1=127.0.0.1:7201,n2=127.0.0.1:7202        | n9
                    --id n1 --initial-cluster n1=127.0.0.1:7201,n2=127.0.0.1:7201        | 127.0.0.1:7201
                    --id n1 --initial-cluster n1=127.0.0.1:7201 --peer-listen 0.0.0.0:9  | contradicts
                    --client-listen 127.0.0.1:7101 --http-listen 127.0.0.1:7101          | 127.0.0.1:7101
                    --client-listen 127.0.0.1:65536                                      | 65536
                    """)
    void aCommandLineThatMakesNoSenseTouchesNothing(String flags, String named) {
        Path dataDir = directory.resolve("untouched");
        List<String> arguments = new ArrayList<>(List.of(flags.split(" ")));
        if (!flags.contains("--data-dir")) {
            arguments.addAll(List.of("--data-dir", dataDir.toString()));
        }
        ProgramResult kvd = ProgramResult.run("kvd", arguments.toArray(String[]::new));
        assertEquals(USAGE, kvd.exitCode(), kvd::toString);
        assertTrue(kvd.err().contains(named), kvd::toString);
        assertEquals("", kvd.text());
        assertFalse(Files.exists(dataDir));
    }

    @Test
    void anUnknownVariableIsRefused() {
        ProgramResult kvd =
                ProgramResult.run(
                        "kvd", Map.of("KVD_INITAL_CLUSTER", "n1=127.0.0.1:1"), new byte[0]);
        assertEquals(USAGE, kvd.exitCode(), kvd::toString);
        assertTrue(kvd.err().contains("KVD_INITIAL_CLUSTER"), kvd::toString);
    }

    @Test
    void aPortThatIsTakenIsNamed() throws IOException {
        for (String listener : List.of("--client-listen", "--peer-listen", "--http-listen")) {
            var node = new KvdNode("n1", directory.resolve("port" + listener));
            List<String> flags = node.flags(node.member());
            String address = flags.get(flags.indexOf(listener) + 1);
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            try (var taken = new ServerSocket()) {
                taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                ProgramResult kvd = ProgramResult.run("kvd", flags.toArray(String[]::new));
                assertEquals(CANNOT_START, kvd.exitCode(), kvd::toString);
                assertTrue(kvd.err().contains(address), kvd::toString);
            } finally {
                node.close();
            }
        }
    }

    @Test
    void aDirectoryThatAnotherProcessHasIsLeftAlone() {
        try (var cluster = LocalCluster.started("refused-start-locked", 1)) {
            KvdNode owner = cluster.node("n1");
            var second = new KvdNode("n1", owner.dataDir().getParent());
            List<String> flags = second.flags(second.member());
            ProgramResult kvd = ProgramResult.run("kvd", flags.toArray(String[]::new));
            assertEquals(CANNOT_START, kvd.exitCode(), kvd::toString);
            assertTrue(kvd.err().contains("locked"), kvd::toString);
            owner.awaitReady();
            second.close();
        }
    }

    @Test
    void aDirectoryThatCannotBeWrittenIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("a-file"), "not a directory");
        for (Path dataDir : List.of(file, Path.of("/proc/quorate"), readOnly())) {
            ProgramResult kvd = startOn(dataDir, "n1", used.member());
            assertTrue(kvd.exitCode() == CANNOT_START || kvd.exitCode() == USAGE, kvd::toString);
            assertTrue(kvd.err().contains(dataDir.toString()), kvd::toString);
        }
    }

    /** kvd recognizes a full disk by the system's message. */
    @Test
    void theSystemsMessagesAreInEnglishWhateverLanguageTheUserSpeaks() {
        Path dataDir = directory.resolve("x".repeat(300));
        Map<String, String> german = Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de");
        ProgramResult kvd =
                ProgramResult.run("kvd", german, new byte[0], "--data-dir", dataDir.toString());
        assertEquals(CANNOT_START, kvd.exitCode(), kvd::toString);
        assertTrue(kvd.err().contains("File name too long"), kvd::toString);
    }

    /** A directory without write permission; for root, to whom permissions mean nothing, sysfs. */
    private Path readOnly() throws IOException {
        Path closed = Files.createDirectory(directory.resolve("read-only"));
        assertTrue(closed.toFile().setWritable(false));
        return Files.isWritable(closed) ? Path.of("/sys") : closed;
    }

    @Test
    void theDataOfAnotherNodeIsRefused() {
        refuses(copyOfUsed("another-node"), "n2", used.member() + ",n2=127.0.0.1:9", "node n1");
    }

    @Test
    void theDataOfAnotherClusterIsRefused() {
        String larger = used.member() + ",n2=127.0.0.1:9";
        refuses(copyOfUsed("another-cluster"), "n1", larger, "belongs to cluster");
    }

    @Test
    void theDataOfALaterVersionIsRefused() throws IOException {
        Path dataDir = copyOfUsed("later-version");
        Path identity = dataDir.resolve("identity");
        Files.writeString(
                identity, Files.readString(identity).replaceFirst("format \\d+", "format 999"));
        refuses(dataDir, "n1", used.member(), "later version");
    }

    @Test
    void aDirectoryThatHoldsSomethingElseIsRefused() throws IOException {
        Path dataDir = Files.createDirectory(directory.resolve("something-else"));
        Files.writeString(dataDir.resolve("thesis.tex"), "\\chapter{One}");
        refuses(dataDir, "n1", used.member(), "thesis.tex");
    }

    @Test
    void aJournalThatIsGoneIsRefused() {
        Path dataDir = copyOfUsed("journal-gone");
        Distribution.deleteTree(dataDir.resolve("journal"));
        refuses(dataDir, "n1", used.member(), "journal");
    }

    /**
     * One bit in the first tenth of what is written: valid batches follow, so nothing tore it.
     * There is nobody to repair it from.
     */
    @Test
    void aSingleNodeRefusesAJournalWithCorruptionInItsMiddleAndDoesNotTruncateIt()
            throws IOException {
        Path dataDir = copyOfUsed("journal-damaged");
        Path segment = firstSegment(dataDir);
        flipBit(segment, positionOf(segment, "value-19"));
        byte[] before = Files.readAllBytes(segment);
        ProgramResult kvd = startOn(dataDir, "n1", used.member());
        assertTrue(kvd.exitCode() != 0 && kvd.exitCode() != USAGE, kvd::toString);
        assertTrue(kvd.err().contains(segment.getFileName().toString()), kvd::toString);
        assertArrayEquals(before, Files.readAllBytes(segment));
    }

    /** Another start would not help, and systemd makes none after this exit code. */
    @Test
    void aSingleNodeWhoseFirstStoreCannotBeReadEndsAndNamesTheWayOut() throws IOException {
        Path dataDir = copyOfUsed("store-damaged");
        try (var files = Files.walk(dataDir.resolve("store"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                flipBit(file, 8);
            }
        }
        ProgramResult kvd = startOn(dataDir, "n1", used.member());
        assertEquals(HALTED, kvd.exitCode(), kvd::toString);
        assertTrue(kvd.err().contains("halted"), kvd::toString);
        assertTrue(kvd.err().contains("--restore-from"), kvd::toString);
    }

    private void refuses(Path dataDir, String id, String cluster, String named) {
        FileTree before = FileTree.of(dataDir);
        ProgramResult kvd = startOn(dataDir, id, cluster);
        assertTrue(kvd.exitCode() != 0 && kvd.exitCode() != USAGE, kvd::toString);
        assertTrue(kvd.err().contains(named), kvd::toString);
        assertEquals(before, FileTree.of(dataDir), "the data directory");
    }

    private ProgramResult startOn(Path dataDir, String id, String cluster) {
        return ProgramResult.run(
                "kvd",
                "--id",
                id,
                "--data-dir",
                dataDir.toString(),
                "--client-listen",
                used.clientAddress(),
                "--http-listen",
                used.httpAddress(),
                "--initial-cluster",
                cluster);
    }

    private Path copyOfUsed(String name) {
        Path copy = directory.resolve(name);
        FileTree.copy(used.dataDir(), copy);
        return copy;
    }

    private static Path firstSegment(Path dataDir) throws IOException {
        try (var files = Files.list(dataDir.resolve("journal"))) {
            return files.filter(file -> file.toString().endsWith(".journal"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Of what a record holds: the bytes between two records mean nothing. */
    private static long positionOf(Path file, String text) throws IOException {
        int position = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
        assertTrue(position > 0, file + " does not hold " + text);
        return position;
    }

    private static void flipBit(Path file, long position) throws IOException {
        try (var channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 1)).flip();
            channel.write(one, position);
        }
    }
}
