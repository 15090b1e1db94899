package io.quorate.boot;

import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_FILE;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_JOURNAL;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_DAMAGED_STORE;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_FOREIGN_FILES;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_FULL_DISK;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_LATER_FORMAT;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_NO_ACCESS;
import static io.quorate.v1.StartObstacleKind.START_OBSTACLE_KIND_WRONG_FLAGS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.adapter.rocks.BlobFamily;
import io.quorate.adapter.tls.Await;
import io.quorate.api.inspect.Inspection;
import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.inspect.DirectoryInspector;
import io.quorate.boot.recovery.SoleSurvivor;
import io.quorate.client.Bytes;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RequestOptions;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.InspectedGroup;
import io.quorate.v1.InspectedMember;
import io.quorate.v1.StartObstacle;
import io.quorate.v1.StartObstacleKind;
import io.quorate.wire.DirectoryReportText;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Inspects copies of what real nodes have written, after each kind of damage. Each inspection must
 * leave the files as they are, and must foretell what a real start then does.
 */
@Tag("slow")
@Timeout(300)
class DirectoryInspectorTest {

    private static final String MARK = "the value that marks a batch";

    /** The node n1 of a cluster. */
    enum Origin {
        ALONE_UNDER_RAFT(1, "raft"),
        ONE_OF_TWO_UNDER_PAXOS(2, "paxos");

        final int members;
        final String engine;

        Origin(int members, String engine) {
            this.members = members;
            this.engine = engine;
        }
    }

    private static final Map<Origin, List<String>> FLAGS = new EnumMap<>(Origin.class);
    private static final Map<Origin, Long> REVISIONS = new EnumMap<>(Origin.class);

    @TempDir static Path origins;
    @TempDir Path directory;

    private Path data;
    private List<String> flags;
    private Inspection inspection;

    @BeforeAll
    static void runNodes() throws Exception {
        List<Throwable> fatal = new CopyOnWriteArrayList<>();
        for (Origin origin : Origin.values()) {
            List<Node> nodes = new ArrayList<>();
            List<String> endpoints = new ArrayList<>();
            for (List<String> usual :
                    NodeFlags.ofCluster(origins.resolve(origin.name()), origin.members)) {
                List<String> all = with(usual, "--engine=" + origin.engine);
                FLAGS.putIfAbsent(origin, all);
                var config = NodeFlags.config(all);
                nodes.add(Node.start(config, HostProcess.dedicated(fatal::add)));
                endpoints.add(config.addresses().clientListen().toString());
            }
            var options = RequestOptions.defaults().withTimeout(Duration.ofMinutes(1));
            try (var client = KvClient.builder().endpoints(endpoints).options(options).build()) {
                REVISIONS.put(origin, fill(client.exactlyOnce(), dataOf(origin)));
            } finally {
                nodes.forEach(Node::close);
            }
        }
        assertEquals(List.of(), fatal);
    }

    /** Writes to each kind of keyspace, and returns the last revision of group 1. */
    private static long fill(KvClient client, Path data) throws Exception {
        Await.until(
                "the cluster's version has risen",
                () -> !Files.readString(data.resolve("identity")).matches("(?s)[^\n]* [12]\n.*"));
        client.keyspaces().create("users", KeyspaceLimits.NONE);
        client.keyspaces().createInNewGroup("orders", KeyspaceLimits.NONE);
        client.keyspaces().createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.of(1, 1, 1));
        client.keyspace("orders").put(Bytes.utf8("k"), Bytes.utf8("v"));
        client.put(Bytes.utf8("mark"), Bytes.utf8(MARK));
        // The first large value makes the store create its family for blob files.
        Bytes large = Bytes.wrap(new byte[8 << 10]);
        Await.until(
                "the store separates large values",
                () -> {
                    client.put(Bytes.utf8("large"), large);
                    return BlobFamily.isReady(data.resolve("store"));
                });
        client.put(Bytes.utf8("large"), large);
        client.put(Bytes.utf8("large"), large);
        return client.put(Bytes.utf8("last"), Bytes.utf8("v")).header().revision();
    }

    private static Path dataOf(Origin origin) {
        return origins.resolve(origin.name()).resolve("n1");
    }

    /** The flags, of which {@code flag} replaces that with its name. */
    private static List<String> with(List<String> flags, String flag) {
        String name = flag.substring(0, flag.indexOf('=') + 1);
        return Stream.concat(flags.stream().filter(its -> !its.startsWith(name)), Stream.of(flag))
                .toList();
    }

    private void copy(Origin origin) throws IOException {
        data = directory.resolve("n1");
        flags = with(FLAGS.get(origin), "--data-dir=" + data);
        try (Stream<Path> all = Files.walk(dataOf(origin))) {
            for (Path file : all.toList())
                Files.copy(file, data.resolve(dataOf(origin).relativize(file)));
        }
    }

    private DirectoryReport inspect(List<String> with) throws Exception {
        Map<Path, String> before = tree();
        var words = Stream.concat(Stream.of("--inspect"), with.stream()).toList();
        inspection =
                DirectoryInspector.inspect(
                        (KvdCommandLine.Action.Inspect) KvdCommandLine.read(words, Map.of()));
        assertEquals(before, tree(), "the inspection changes nothing");
        assertTrue(
                inspection.summary().matches("(?s).*\nNext: [^\n]*kv(d|ctl)[^\n]*\n"),
                inspection.summary());
        return DirectoryReportText.parse(inspection.text());
    }

    /** Each file and directory, with its mode, its time and the checksum of its content. */
    private Map<Path, String> tree() throws IOException {
        Map<Path, String> tree = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.toList()) {
                var sum = new CRC32C();
                if (Files.isRegularFile(file)) sum.update(Files.readAllBytes(file));
                tree.put(
                        file,
                        Files.getPosixFilePermissions(file)
                                + " "
                                + Files.getLastModifiedTime(file)
                                + " "
                                + sum.getValue());
            }
        }
        return tree;
    }

    /** Inspects, and then compares the verdict with a real start. */
    private DirectoryReport inspectAndStart(StartObstacleKind... expected) throws Exception {
        DirectoryReport report = inspect(flags);
        assertEquals(
                List.of(expected),
                report.getObstaclesList().stream().map(StartObstacle::getKind).toList(),
                report::toString);
        Optional<String> refusal = Optional.empty();
        try {
            Node.start(NodeFlags.config(flags), HostProcess.dedicated(_ -> {}))
                    .halt(Duration.ofMinutes(1));
        } catch (StartupException | StoreDamagedException refused) {
            refusal = Optional.of(refused.getMessage());
        }
        assertEquals(
                refusal,
                report.getObstaclesList().stream().map(StartObstacle::getMessage).findFirst());
        if (refusal.isPresent())
            assertEquals(survives(), report.getCanBeSoleSurvivor() && !isOfOtherFlags(report));
        return report;
    }

    private static boolean isOfOtherFlags(DirectoryReport report) {
        return report.getObstacles(0).getKind() == START_OBSTACLE_KIND_WRONG_FLAGS;
    }

    private boolean survives() {
        try {
            SoleSurvivor.recover(NodeFlags.config(flags), _ -> {});
            return true;
        } catch (StartupException refused) {
            return false;
        }
    }

    /** Only a node that is alone refuses to start with damage that other members would repair. */
    private DirectoryReport inspectAndStartUnlessAlone(Origin origin, StartObstacleKind kind)
            throws Exception {
        return origin.members == 1 ? inspectAndStart(kind) : inspectAndStart();
    }

    private static Path largest(Path below, String name) throws IOException {
        try (Stream<Path> all = Files.walk(below)) {
            return all.filter(file -> file.getFileName().toString().matches(name))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private Path segment() throws IOException {
        try (Stream<Path> all = Files.list(data.resolve("journal"))) {
            return all.filter(file -> file.getFileName().toString().matches(".*0{8}1\\b.*"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, ISO_8859_1);
    }

    private static void flipBit(Path file, long offset) throws IOException {
        try (var channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1)}), offset);
        }
    }

    private static List<String> members(InspectedGroup group) {
        return group.getMembers().getMembersList().stream().map(InspectedMember::getId).toList();
    }

    @ParameterizedTest
    @EnumSource
    void anIntactDirectoryIsDescribedWithOrWithoutItsFlags(Origin origin) throws Exception {
        copy(origin);
        Files.delete(data.resolve("lock"));
        Files.delete(largest(data.resolve("store"), "LOCK"));
        DirectoryReport bare = inspect(List.of("--data-dir=" + data));
        DirectoryReport report = inspectAndStart();

        assertTrue(inspection.summary().contains("No damage was found"), inspection.summary());
        assertTrue(
                bare.getWouldStart() && bare.getCanBeSoleSurvivor() && bare.getListsAllReplicas());
        assertEquals(report.getGroupsList(), bare.getGroupsList());
        assertTrue(inspect(List.of("--data-dir=" + data, "--id=n1")).getWouldStart());
        assertFalse(inspect(List.of("--data-dir=" + data, "--id=n2")).getWouldStart());
        assertFalse(bare.hasClusterName() || bare.hasConfiguredNodeId());
        assertEquals(NodeFlags.config(flags).cluster().name(), report.getClusterName());
        assertEquals(NodeFlags.config(flags).cluster().id(), bare.getClusterId());
        assertEquals("n1 " + origin.engine, bare.getNodeId() + " " + bare.getEngine());
        assertEquals(origin.members > 1, report.getHasMetPeers());
        InspectedGroup first = report.getGroups(0);
        assertEquals(List.of("default", "users"), first.getKeyspacesList());
        assertEquals(List.of("n1", "n2").subList(0, origin.members), members(first));
        if (origin.members == 1) assertEquals(REVISIONS.get(origin), first.getRevision());
        assertTrue(first.getLastTerm() > 0 && first.getAppliedIndex() > 0);
        assertTrue(
                first.getLastIndex() >= first.getCommitIndex()
                        && first.getCommitIndex() >= first.getAppliedIndex());
        assertEquals(List.of("orders"), report.getGroups(1).getKeyspacesList());
        assertEquals(List.of("carts"), report.getQuorumKeyspaces(0).getKeyspacesList());
    }

    @ParameterizedTest
    @EnumSource
    void aHoleEndsEachLog(Origin origin) throws Exception {
        copy(origin);
        flipBit(segment(), read(segment()).indexOf(MARK));
        boolean startsWithoutFlags = inspect(List.of("--data-dir=" + data)).getWouldStart();

        DirectoryReport report =
                inspectAndStartUnlessAlone(origin, START_OBSTACLE_KIND_DAMAGED_JOURNAL);

        assertEquals(report.getWouldStart(), startsWithoutFlags);
        assertEquals(1, report.getJournal().getHolesCount());
        assertTrue(report.getGroups(0).getHasHole() && report.getGroups(1).getHasHole());
        assertTrue(report.getQuorumKeyspaces(0).getHasHole());
        assertTrue(report.getCanBeSoleSurvivor());
    }

    @Test
    void aTornTailIsReportedAndNotCut() throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        String bytes = read(segment());
        int end = bytes.length();
        while (bytes.charAt(end - 1) == 0) end--;
        flipBit(segment(), end + 100);

        DirectoryReport report = inspectAndStart();

        assertTrue(report.getJournal().getRepairs(0).contains("torn tail"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "foreign"})
    void withoutItsJournalOnlyTheStoresAreKnown(String journal) throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        Path name = segment().getFileName();
        Files.move(data.resolve("journal"), directory.resolve("moved"));
        if (!journal.equals("missing")) Files.createDirectory(data.resolve("journal"));
        Path other = dataOf(Origin.ONE_OF_TWO_UNDER_PAXOS).resolve("journal").resolve(name);
        if (journal.equals("foreign")) Files.copy(other, data.resolve("journal").resolve(name));

        DirectoryReport report = inspectAndStart(START_OBSTACLE_KIND_DAMAGED_JOURNAL);

        InspectedGroup first = report.getGroups(0);
        assertFalse(
                report.hasJournal()
                        || first.hasLastIndex()
                        || first.hasCommitIndex()
                        || first.hasHasHole());
        assertEquals(REVISIONS.get(Origin.ALONE_UNDER_RAFT), first.getRevision());
    }

    @ParameterizedTest
    @ValueSource(strings = {".*[.]sst", ".*[.]blob"})
    void aFlippedBitInAStoreIsFoundAlthoughTheNodeStarts(String name) throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        Path file = name.endsWith("blob") ? largest(data.resolve("store"), name) : tableOfOrders();
        flipBit(file, name.endsWith("blob") ? Files.size(file) - 100 : 10);

        DirectoryReport report = inspectAndStart();

        int damaged = name.endsWith("blob") ? 0 : 1;
        assertTrue(
                report.getGroups(damaged).getStoreDamage().contains("is damaged"),
                report::toString);
        assertEquals("", report.getGroups(1 - damaged).getStoreDamage());
        assertTrue(inspection.summary().contains("no other member can repair"));
    }

    private Path tableOfOrders() throws IOException {
        return largest(data.resolve("groups/2"), ".*[.]sst");
    }

    @ParameterizedTest
    @EnumSource
    void aStoreThatDoesNotOpenHasNoNumbers(Origin origin) throws Exception {
        copy(origin);
        Files.delete(largest(data.resolve("store"), ".*[.]sst"));
        Files.delete(largest(data.resolve("groups/3"), "CURRENT"));

        DirectoryReport report =
                inspectAndStartUnlessAlone(origin, START_OBSTACLE_KIND_DAMAGED_STORE);

        for (InspectedGroup replica : List.of(report.getGroups(0), report.getQuorumKeyspaces(0))) {
            assertNotEquals("", replica.getStoreDamage());
            assertFalse(
                    replica.hasAppliedIndex()
                            || replica.hasRevision()
                            || replica.hasLastIndex()
                            || replica.hasMembers());
        }
        assertTrue(report.getGroups(1).hasLastIndex());
    }

    @Test
    void aMissingStoreIsNotEmpty() throws Exception {
        copy(Origin.ONE_OF_TWO_UNDER_PAXOS);
        Files.move(data.resolve("store"), directory.resolve("moved"));

        assertFalse(inspectAndStart(START_OBSTACLE_KIND_DAMAGED_STORE).getGroups(0).hasRevision());
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "ties", "roster", "peers", "promotion", "removed"})
    void aDamagedSmallFileIsNamedAndTheRestIsStillRead(String name) throws Exception {
        copy(Origin.ONE_OF_TWO_UNDER_PAXOS);
        Path file = data.resolve(name);
        if (Files.exists(file)) flipBit(file, Files.size(file) / 2);
        else Files.writeString(file, "damaged");

        DirectoryReport report = inspectAndStart(START_OBSTACLE_KIND_DAMAGED_FILE);

        assertEquals(name, report.getObstacles(0).getFile());
        assertEquals(!name.equals("identity"), report.hasNodeId());
        assertEquals(!name.equals("ties"), report.hasRefusedBy());
        assertEquals(!name.equals("roster"), report.getListsAllReplicas());
        assertEquals(!name.equals("peers"), report.hasHasMetPeers());
        assertEquals(!name.equals("promotion"), report.hasFenced());
        assertEquals(!name.equals("removed"), report.hasRemoved());
        assertEquals(List.of("n1", "n2"), members(report.getGroups(0)));
        assertTrue(report.getGroups(0).hasLastIndex());
    }

    @Test
    void withoutAnIdentityOnlyTheFlagsNameTheNode() throws Exception {
        copy(Origin.ONE_OF_TWO_UNDER_PAXOS);
        Files.delete(data.resolve("identity"));

        DirectoryReport bare = inspect(List.of("--data-dir=" + data));

        assertFalse(bare.hasNodeId() || bare.hasConfiguredNodeId() || bare.getListsAllReplicas());
        assertFalse(bare.getGroups(0).hasEngine() || bare.getGroups(0).hasLastIndex());
        assertEquals("n1", inspectAndStart(START_OBSTACLE_KIND_DAMAGED_FILE).getConfiguredNodeId());
    }

    @Test
    void aLaterFormatIsNotRead() throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        Files.writeString(data.resolve("identity"), "quorate data directory, format 999\n");

        assertEquals(List.of(), inspectAndStart(START_OBSTACLE_KIND_LATER_FORMAT).getGroupsList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cluster-name=other", "--engine=raft"})
    void wrongFlagsAreNoDamage(String flag) throws Exception {
        copy(Origin.ONE_OF_TWO_UNDER_PAXOS);
        flags = with(flags, flag);

        assertEquals(
                "paxos", inspectAndStart(START_OBSTACLE_KIND_WRONG_FLAGS).getGroups(0).getEngine());
    }

    @Test
    void certificatesThatAStartRefusesAreAnObstacle() throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        flags = with(flags, "--tls-dir=" + Files.createDirectory(directory.resolve("tls")));

        DirectoryReport report = inspect(flags);

        assertFalse(report.getWouldStart());
        assertTrue(isOfOtherFlags(report) && report.getObstacles(0).getMessage().contains("tls"));
        assertEquals("n1", report.getNodeId());
    }

    @Test
    void aDirectoryWithoutANodeIsNeitherCreatedNorRestored() throws Exception {
        data = directory.resolve("n1");
        flags = with(FLAGS.get(Origin.ALONE_UNDER_RAFT), "--data-dir=" + data);
        assertEquals(DirectoryContent.DIRECTORY_CONTENT_MISSING, inspect(flags).getContent());
        Files.createDirectory(data);
        var restoring = with(flags, "--restore-from=" + directory.resolve("backup"));
        assertEquals(DirectoryContent.DIRECTORY_CONTENT_EMPTY, inspect(restoring).getContent());
        Files.writeString(data.resolve("letter"), "x");
        assertFalse(inspectAndStart(START_OBSTACLE_KIND_FOREIGN_FILES).hasNodeId());
        assertFalse(inspect(List.of("--data-dir=" + data.resolve("letter/below"))).getWouldStart());
    }

    /** Needs root, to mount a disk. */
    @Test
    void aFullOrReadOnlyDiskIsReadAndIsNoDamage() throws Exception {
        boolean isMounted = runs("mount -t tmpfs -o size=40m inspected " + directory);
        assumeTrue(
                isMounted || "required".equals(System.getenv("QUORATE_TOOLS")),
                "no disk can be mounted here");
        assertTrue(isMounted);
        try {
            copy(Origin.ALONE_UNDER_RAFT);
            // A start would gain the space of this file.
            Files.deleteIfExists(data.resolve("journal/ahead.tmp"));
            List<InspectedGroup> groups = inspect(flags).getGroupsList();
            Path filler = directory.resolve("filler");
            assertTrue(runs("fallocate -l " + data.toFile().getUsableSpace() + " " + filler));
            assertOnlyObstacle(START_OBSTACLE_KIND_FULL_DISK, groups);
            assertTrue(runs("truncate -s -960K " + filler));
            assertTrue(
                    runs(
                            "fallocate -l "
                                    + data.toFile().getUsableSpace()
                                    + " "
                                    + data
                                    + "/journal/next.tmp"));
            inspectAndStart();
            Files.delete(filler);
            groups = inspect(flags).getGroupsList();
            assertTrue(runs("mount -o remount,ro " + directory));
            assertOnlyObstacle(START_OBSTACLE_KIND_NO_ACCESS, groups);
        } finally {
            runs("umount --lazy " + directory);
        }
    }

    private void assertOnlyObstacle(StartObstacleKind kind, List<InspectedGroup> groups)
            throws Exception {
        DirectoryReport report = inspect(flags);
        assertEquals(
                List.of(kind),
                report.getObstaclesList().stream().map(StartObstacle::getKind).toList());
        assertEquals(groups, report.getGroupsList());
        assertThrows(
                StartupException.class,
                () -> Node.start(NodeFlags.config(flags), HostProcess.dedicated(_ -> {})).close());
    }

    private static boolean runs(String command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true);
        return process.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
    }

    @Test
    void aDirectoryInUseIsRefused() throws Exception {
        copy(Origin.ALONE_UNDER_RAFT);
        var wanted = new KvdCommandLine.Action.Inspect(NodeFlags.config(flags), true, true);
        try (var _ = Node.start(wanted.config(), HostProcess.dedicated(_ -> {}))) {
            var refused =
                    assertThrows(StartupException.class, () -> DirectoryInspector.inspect(wanted));
            assertTrue(
                    refused.getMessage().matches(".*is in use.*'kvctl doctor'.*"),
                    refused::getMessage);
        }
    }
}
