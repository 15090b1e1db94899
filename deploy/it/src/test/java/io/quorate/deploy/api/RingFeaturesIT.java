package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.base.RingWrites;
import io.quorate.client.Bytes;
import io.quorate.client.Keyspace;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.Ring;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.deploy.harness.TwoSites;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** What users do with quorum keyspaces beyond puts and gets, on four members in two zones. */
@Timeout(400)
@EmbeddedNodes
class RingFeaturesIT {

    /** For the way to a ring and back. */
    private static final int KEYS = Integer.getInteger("quorate.keys", 5_000);

    private static LocalCluster cluster;
    private static KvClient client;

    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.of("ring-features", 4);
        for (KvdNode node : cluster.nodes())
            cluster.start(node, "--zone", node.id().equals("n4") ? "west" : "east");
        cluster.nodes().forEach(KvdNode::awaitReady);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
    }

    @AfterEach
    void deleteKeyspaces() {
        for (Keyspace keyspace : client.keyspaces().list().keyspaces()) {
            if (!keyspace.name().equals("default")) client.keyspaces().delete(keyspace.name());
        }
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster) {
            client.close();
        }
    }

    private static ProgramResult kvctl(int exitCode, String line) {
        return InProcessKvctl.kvctl(cluster.endpoints(), (line + " --timeout 60s").split(" "))
                .expect(exitCode);
    }

    private static List<String> lines(String line) {
        return kvctl(0, line).text().lines().sorted().toList();
    }

    private static KvClient create(String name, String options) {
        kvctl(0, ("keyspace create " + name + " --replication quorum " + options).strip());
        cluster.awaitReplicas(name);
        return client.keyspace(name);
    }

    private static Ring ring(String name) {
        return client.keyspaces().describe(name).keyspace().ring().orElseThrow();
    }

    private static void assertRefused(String line, String reason) {
        ProgramResult ended =
                InProcessKvctl.kvctl(
                        cluster.endpoints(), (line + " -o json --timeout 60s").split(" "));
        assertTrue(
                ended.err().contains("\"reason\":\"" + reason + "\"")
                        && ended.err().contains("NOT_DONE"),
                () -> line + ": " + ended);
    }

    @Test
    void aKeyspaceIsCreatedOnTheNamedMembersWhateverTheirZones() {
        create("pinned", "--replicas n3,n1").put(Bytes.utf8("k"), Bytes.EMPTY);
        assertEquals(List.of("n1", "n3"), ring("pinned").replicas().stream().sorted().toList());

        for (String wrong : List.of("n1,n9", "n1,n1", "n1,n2 --copies 3"))
            assertRefused(
                    "keyspace create wrong --replication quorum --replicas " + wrong, "INVALID");
        kvctl(2, "keyspace create wrong --replicas n1");
        assertEquals(2, client.keyspaces().list().keyspaces().size());
    }

    @Test
    void wrongRequestsAreRefusedWithTheirReasons() {
        create("counts", "--conflict counter --max-keys 1 --w 3");
        KvClient carts = create("carts", "--conflict set");
        create("plain", "--r 1 --w 3");
        assertEquals(
                List.of("9223372036854775807"),
                lines("incr --keyspace counts k " + Long.MAX_VALUE));
        assertRefused("incr --keyspace counts k", "OVERFLOW");
        assertRefused("incr --keyspace counts other", "KEYSPACE_FULL");
        kvctl(0, "keyspace alter counts --max-keys 0");
        Eventually.holds(() -> kvctl(0, "incr --keyspace counts other -2"));
        assertEquals(-2, client.keyspace("counts").counter(Bytes.utf8("other")));
        for (String line :
                List.of(
                        "put --keyspace counts k 1",
                        "put --keyspace carts k 1",
                        "sadd --keyspace counts k 1",
                        "incr --keyspace carts k",
                        "incr --keyspace plain k",
                        "sadd k 1")) assertRefused(line, "UNSUPPORTED");
        for (String line :
                List.of(
                        "keyspace alter plain --copies 5 --r 3 --w 3",
                        "keyspace alter plain --copies 6",
                        "keyspace alter plain --copies 4",
                        "keyspace alter plain --w 0",
                        "keyspace alter plain --replicas n1,n2,n9",
                        "keyspace alter plain --replicas n1,n1,n2",
                        "keyspace alter plain",
                        "keyspace alter default --copies 2",
                        "keyspace repair default",
                        "put --keyspace plain --ttl 10ms k v")) assertRefused(line, "INVALID");
        assertRefused("keyspace repair nowhere", "KEYSPACE_NOT_FOUND");
        carts.addElement(Bytes.utf8("k"), Bytes.wrap(new byte[1 << 20]));
        assertEquals(
                Reason.TOO_LARGE,
                assertThrows(
                                NotDoneException.class,
                                () -> {
                                    // A replica that lacks the first element may still take one.
                                    for (int i = 0; ; i++)
                                        carts.addElement(Bytes.utf8("k"), Bytes.utf8("e" + i));
                                })
                        .reason());
    }

    @Test
    void aValueExpiresAndItsSuccessorStays() {
        KvClient sessions = create("sessions", "");
        kvctl(0, "put --keyspace sessions --ttl 1s short v");
        kvctl(0, "put --keyspace sessions --ttl 1s long old");
        kvctl(0, "resolve --keyspace sessions --ttl 1h long new");
        Eventually.holds(
                () -> assertEquals(List.of("long\tnew"), lines("range --keyspace sessions a")));
        long left = sessions.get(Bytes.utf8("long")).kv().orElseThrow().ttlMillis();
        assertTrue(left > 3_000_000 && left <= 3_600_000, () -> left + " ms");
        for (String replica : ring("sessions").replicas()) assertHoldsKeys(replica, "sessions", 1);
    }

    private static void assertHoldsKeys(String member, String keyspace, long keys) {
        Eventually.holds(() ->
                assertEquals(
                        keys,
                        cluster.node(member)
                                .metric("quorate_quorum_keys{keyspace=\"" + keyspace + "\"}"),
                        member));
    }

    @Test
    void copiesGrowMoveAndShrinkWhileNoCallFails() {
        KvClient counts = create("counts", "--conflict counter --copies 1");
        Bytes key = Bytes.utf8("k");
        var isOver = new AtomicBoolean();
        var counted =
                CompletableFuture.supplyAsync(
                        () -> {
                            long sum = 0;
                            while (!isOver.get()) {
                                assertEquals(++sum, counts.increment(key, 1));
                                assertEquals(sum, counts.counter(key));
                                Polling.sleep(Duration.ofMillis(5));
                            }
                            return sum;
                        },
                        Thread::startVirtualThread);
        try {
            String grown = kvctl(0, "keyspace alter counts --copies 4 --wait").text();
            assertTrue(grown.endsWith("N=4 R=3 W=3, counter, on n1, n2, n3 and n4\n"), grown);
            String shrunk = kvctl(0, "keyspace alter counts --replicas n2 --wait").text();
            assertTrue(shrunk.endsWith("N=1 R=1 W=1, counter, on n2\n"), shrunk);
        } finally {
            isOver.set(true);
        }
        assertEquals(counted.join(), counts.counter(key));
        for (KvdNode node : cluster.nodes())
            assertHoldsKeys(node.id(), "counts", node.id().equals("n2") ? 1 : 0);
    }

    @Test
    void aRebalanceShowsItsPlanAndThenSpreadsTheCopies() {
        create("pair", "--copies 2");
        kvctl(0, "put --keyspace pair k v");
        kvctl(0, "keyspace alter pair --replicas n1,n2 --wait");
        Eventually.holds(() ->
                assertEquals(
                        "pair: from n2 to n4\nNothing was changed. To go on, add --apply.\n",
                        kvctl(0, "keyspace rebalance").text()));
        Eventually.holds(() -> assertEquals(List.of("n1", "n2"), ring("pair").replicas()));
        kvctl(0, "keyspace rebalance --apply");
        Eventually.holds(() ->
                assertEquals(
                        List.of("The quorum keyspaces are balanced."),
                        lines("keyspace rebalance")));
        assertEquals(
                List.of("pair: the replicas agree (n1 and n4)"), lines("keyspace repair pair"));
        assertHoldsKeys("n4", "pair", 1);
    }

    @Test
    void siblingsSetsAndCountersMoveWhole() throws IOException {
        Path pairs =
                Files.writeString(
                        directory.resolve("pairs.tsv"), "a\t1\na\t2\nb\t3\nc/1\t4\nc/2\t5\n");
        for (String type : List.of("siblings", "set", "counter", "lww")) {
            boolean takesSeveral = type.startsWith("s");
            create(type, "--conflict " + type);
            create(type + "-copy", "--conflict " + type);
            for (int round = 0; round < 2; round++)
                assertEquals(
                        List.of("stored 4 keys"),
                        lines("put --keyspace " + type + " --file " + pairs));
            assertEquals(
                    List.of("deleted 2 keys"), lines("delete --keyspace " + type + " --prefix c/"));
            Path file = directory.resolve(type + ".jsonl");
            assertTrue(
                    kvctl(0, "export --keyspace " + type + " " + file)
                            .text()
                            .startsWith("exported 2 keys in"));
            for (int round = 0; round < 2; round++)
                kvctl(0, "import --keyspace " + type + "-copy " + file);
            assertEquals(
                    takesSeveral ? List.of("a\t1", "a\t2", "b\t3") : List.of("a\t2", "b\t3"),
                    lines("range --keyspace " + type + "-copy a"));
        }
        assertEquals(List.of("1", "2"), lines("smembers --keyspace set-copy a"));
        assertEquals(List.of("a\t1", "a\t2"), lines("get --keyspace set-copy a"));
        assertEquals(List.of("deleted 2 keys"), lines("delete --keyspace set-copy a b nothing"));
        kvctl(0, "keyspace create ordered");
        Path siblings = directory.resolve("siblings.jsonl");
        assertTrue(
                kvctl(1, "import --keyspace ordered " + siblings)
                        .err()
                        .contains("refused 'a': the key has several values"));
        assertEquals(List.of("b\t3"), lines("range --keyspace ordered a"));
        assertResumesWithinAKey(siblings);
    }

    private void assertResumesWithinAKey(Path whole) throws IOException {
        Path resumed = directory.resolve("resumed.jsonl");
        Files.write(
                directory.resolve("resumed.jsonl.part"), Files.readAllLines(whole).subList(0, 2));
        kvctl(0, "export --keyspace siblings --resume " + resumed);
        assertEquals(Files.readString(whole), Files.readString(resumed));
    }

    @Test
    @Timeout(3_600)
    void keysGoToARingAndBackWithTheSameChecksum() throws IOException, NoSuchAlgorithmException {
        Path source = directory.resolve("source.jsonl");
        var random = new SplittableRandom(1);
        try (Writer out = Files.newBufferedWriter(source)) {
            for (int i = 0; i < KEYS; i++) {
                byte[] value = new byte[random.nextInt(200)];
                random.nextBytes(value);
                out.write(
                        "{\"key\":\"user/%07d\",\"value_base64\":\"%s\"}\n"
                                .formatted(i, Base64.getEncoder().encodeToString(value)));
            }
        }
        kvctl(0, "keyspace create before");
        create("between", "");
        kvctl(0, "keyspace create after");
        Set<String> checksums = new TreeSet<>();
        for (String keyspace : List.of("before", "between", "after")) {
            Path exported = directory.resolve(keyspace + ".jsonl");
            move("import", keyspace, source);
            move("export", keyspace, exported);
            checksums.add(checksum(exported));
            source = exported;
        }
        assertEquals(1, checksums.size(), checksums::toString);
    }

    /** With the real launcher, and so within the memory that it gives. */
    private static void move(String command, String keyspace, Path file) {
        String said =
                RunningProgram.start(
                                "kvctl",
                                command,
                                "--endpoints",
                                cluster.endpoints(),
                                "--keyspace",
                                keyspace,
                                "--timeout",
                                "60s",
                                file.toString())
                        .awaitEnd(Duration.ofMinutes(20))
                        .expect(0)
                        .text();
        System.out.print(keyspace + ": " + said);
        assertTrue(said.contains(" " + KEYS + " keys "), said);
    }

    /** Of all lines but the first, which names the keyspace. */
    private static String checksum(Path export) throws IOException, NoSuchAlgorithmException {
        var digest = MessageDigest.getInstance("SHA-256");
        try (Stream<String> lines = Files.lines(export)) {
            lines.skip(1)
                    .forEach(line -> digest.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** The rows of one key lie far apart, also in different batches. */
    @Test
    void anImportOfATableGivesEachSetAllItsRows() throws IOException {
        KvClient baskets = create("baskets", "--conflict set");
        baskets.addElement(Bytes.utf8("anna"), Bytes.utf8("old"));
        List<String> rows = new ArrayList<>(List.of("key,value", "anna,milk", "anna,eggs"));
        for (int i = 0; i < RingWrites.KEYS_MAX; i++) rows.add("other" + i % 64 + "," + i);
        rows.add("anna,tea");
        Path table = Files.write(directory.resolve("baskets.csv"), rows);

        kvctl(0, "import --keyspace baskets " + table);

        assertEquals(List.of("eggs", "milk", "tea"), lines("smembers --keyspace baskets anna"));
        assertEquals(RingWrites.KEYS_MAX / 64, lines("smembers --keyspace baskets other0").size());
    }

    /** A set that is full stops the first run in a later batch. */
    @Test
    void aResumedImportAddsToTheSetsThatItHadBegun() throws IOException {
        KvClient lists = create("lists", "--conflict set");
        String half = "x".repeat(600_000);
        List<String> rows = new ArrayList<>(List.of("key,value", "anna,milk", "full,a" + half));
        for (int i = 0; i < RingWrites.KEYS_MAX; i++) rows.add("other" + i % 64 + "," + i);
        rows.addAll(List.of("full,b" + half, "anna,tea"));
        Path table = Files.write(directory.resolve("lists.csv"), rows);
        String line = "import --keyspace lists --checkpoint " + table + ".done " + table;
        kvctl(4, line);
        lists.removeElement(Bytes.utf8("full"), Bytes.utf8("a" + half));

        kvctl(0, line);

        assertEquals(List.of("milk", "tea"), lines("smembers --keyspace lists anna"));
    }

    /** The replica that is away may have an increment of an import that was interrupted. */
    @Test
    void anImportOfCountersWaitsForAllReplicas() throws IOException {
        create("views", "--conflict counter");
        Path table = Files.write(directory.resolve("views.csv"), List.of("key,value", "page,100"));
        KvdNode away = cluster.node(ring("views").replicas().getFirst());
        List<KvdNode> others = cluster.nodes().stream().filter(node -> node != away).toList();
        String line = "import --keyspace views --timeout 3s " + table;
        away.pause();
        try {
            Eventually.refused(
                    "too few replicas",
                    () -> InProcessKvctl.kvctl(TwoSites.endpoints(others), line.split(" ")));
        } finally {
            away.resume();
        }
        kvctl(0, "import --keyspace views " + table);
        assertEquals(List.of("100"), lines("get --keyspace views page"));
    }
}
