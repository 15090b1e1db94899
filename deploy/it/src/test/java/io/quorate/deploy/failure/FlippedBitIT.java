package io.quorate.deploy.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.rocks.BlobFamily;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.client.RecoveryResult;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.FileTree;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** One bit flips in each kind of file, with each kind of keyspace. */
@EmbeddedNodes
class FlippedBitIT {

    /** The keyspaces, in the order of their groups: group 1, its own, a placed one, and a ring. */
    private static final List<String> KEYSPACES = List.of("default", "own", "placed", "ring");

    private static final int KEYS = 60;
    private static final int LARGE_KEYS = 5;
    private static final String SEGMENTS = "segment-.*";
    private static final String TABLES = ".*[.]sst";
    private static final String BLOBS = ".*[.]blob";
    private static final String MANIFESTS = "MANIFEST-.*";
    private static final int SEGMENT_HEADER_BYTES = 64;
    private static final int PAGE_BYTES = 4096;
    private static final String RESTORE = "--restore-from";

    private final BitFlipper flipper = new BitFlipper();
    private LocalCluster cluster;
    private KvdNode node;
    private int loggedBefore;

    @Test
    @Timeout(900)
    void aMemberOfThreeRepairsItsStoresAndItsJournal() {
        try (var three = LocalCluster.started("flipped-bit-of-three", 3)) {
            fill(three, 3);

            stop();
            List<Path> damaged = new ArrayList<>();
            for (String name : List.of("default", "own", "placed"))
                damaged.addAll(
                        flipper.flipIn(
                                store(name),
                                BLOBS,
                                value(name, flipper.oneOf(keys(0, LARGE_KEYS)))));
            damaged.addAll(flipInSmallValue("ring"));
            isRepaired(damaged);
            for (String group : List.of("", "group=2 ", "group=3 ", "group=4 "))
                assertLogged(group + "the store in " + node.dataDir());
            assertLogged(damaged.getLast().getFileName().toString());

            stop();
            damaged.clear();
            for (String name : List.of("default", "own", "placed"))
                damaged.addAll(flipInSmallValue(name));
            isRepaired(damaged);

            stop();
            damaged.clear();
            for (String name : KEYSPACES) {
                Path manifest = BitFlipper.files(store(name), MANIFESTS).getLast();
                damaged.add(manifest);
                flipper.flip(manifest, 0, BitFlipper.writtenBytes(manifest));
            }
            isRepaired(damaged);

            stop();
            for (String name : KEYSPACES) flipper.flipAnywhere(store(name), TABLES + "|" + BLOBS);
            flipper.flip(segment(), 0, SEGMENT_HEADER_BYTES);
            flipInLastBatch();
            isRepaired(List.of());
            assertLogged("the header is damaged");
            assertLogged("as a torn tail");

            stop();
            flipper.flip(segment(), SEGMENT_HEADER_BYTES, BitFlipper.writtenBytes(segment()) / 2);
            isRepaired(List.of());
            assertLogged("mended: the log");

            votesAndHasItsOwnCopies();
        }
    }

    /** With one other member the node makes a majority, and without any it has all values. */
    private void votesAndHasItsOwnCopies() {
        cluster.awaitReplicas("ring");
        assertEquals(0, cluster.node("n2").terminate());
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            for (String name : KEYSPACES) putEventually(client.keyspace(name));
        }
        assertEquals(0, cluster.node("n3").terminate());
        Eventually.holds(() -> KEYSPACES.forEach(name -> assertTrue(serves(name), name)));
        stop();
        refusesDamagedSmallFiles("kvctl member replace", "identity", "ties", "roster", "peers");
    }

    @Test
    @Timeout(900)
    void aSingleNodeServesNoWrongValueAndNamesAWayThatWorks() throws IOException {
        try (var one = LocalCluster.started("flipped-bit-of-one", 1)) {
            fill(one, 1);
            Path kept = Distribution.freshDirectory("flipped-bit-kept");
            Path backup = kept.resolve("backup.qs");
            cluster.kvctl(0, "snapshot", "save", backup.toString());
            // A page that is lost within a large last batch would look like a torn tail.
            cluster.kvctl(0, "put", "last", "small");
            stop();
            Path intact = kept.resolve("data");
            FileTree.copy(node.dataDir(), intact);

            refusesDamagedSmallFiles(RESTORE, "identity", "ties", "roster");
            onlyTheDamagedGroupsStop();

            for (String names : List.of(TABLES, BLOBS, MANIFESTS, "CURRENT")) {
                putBack(intact);
                flipper.flipAnywhere(store(flipper.oneOf(KEYSPACES.subList(0, 3))), names);
                start();
                for (String name : KEYSPACES)
                    Eventually.holds(
                            () -> assertTrue(logged().contains(RESTORE) || serves(name), name));
                if (node.isAlive()) stop();
            }

            putBack(intact);
            flipInLastBatch();
            isRepaired(List.of());
            assertLogged("as a torn tail");
            stop();

            putBack(intact);
            flipper.flip(segment(), SEGMENT_HEADER_BYTES, BitFlipper.writtenBytes(segment()) / 2);
            goesOnFromItsStores();

            putBack(intact);
            zeroPage(0);
            goesOnFromItsStores();

            putBack(intact);
            zeroPage(BitFlipper.writtenBytes(segment()) - Long.BYTES - PAGE_BYTES);
            goesOnFromItsStores();

            node.wipe();
            cluster.start(node, RESTORE, backup.toString());
            awaitAllValues();
        }
    }

    private void onlyTheDamagedGroupsStop() {
        Path blob = flipper.flipIn(store("own"), BLOBS, value("own", 0)).getFirst();
        Path table = flipInSmallValue("ring").getFirst();
        flipper.flip(BitFlipper.files(store("placed"), MANIFESTS).getLast(), 0, Integer.BYTES);
        FileTree unopened = FileTree.of(store("placed"));
        start();
        Eventually.holds(() -> assertTrue(serves("default")));
        assertLogged("group=2 the store in ");
        for (String name : List.of("own", "placed", "ring")) assertFalse(serves(name), name);
        assertLogged("group=3 the store in ");
        assertLogged(blob + " is damaged");
        assertLogged(RESTORE);
        Eventually.holds(() -> {
            assertFalse(serves("ring"));
            assertTrue(logged().contains("every replica of this keyspace has lost data"));
        });
        assertLogged("group=4 the store in ");
        try (var client = LongTimeoutClient.of(node.clientAddress())) {
            putEventually(client);
            assertTrue(Files.exists(blob));
            assertTrue(Files.exists(table));
            assertEquals(unopened, FileTree.of(store("placed")));
            givesUpWhatIsDamaged(client);
        }
        Eventually.holds(() -> assertFalse(Files.exists(blob) || Files.exists(table)));
        stop();
    }

    private static void givesUpWhatIsDamaged(KvClient client) {
        for (String name : List.of("own", "placed", "ring")) {
            Eventually.holds(() -> assertNeedsRecovery(client, name));
            client.keyspaces().recoverWithDataLoss(name);
            putEventually(client.keyspace(name));
        }
        client.keyspaces().delete("own");
    }

    /** After the restart for the ring's salvage, a group must meet its damage again. */
    private static void assertNeedsRecovery(KvClient client, String name) {
        try {
            RecoveryResult found = client.keyspaces().checkRecovery(name);
            assertEquals(name.equals("ring"), found.incomplete());
            assertEquals(name.equals("ring"), found.lostGroups().isEmpty());
        } catch (KvException notYet) {
            throw new AssertionError(notYet);
        }
    }

    private void goesOnFromItsStores() {
        start();
        assertNotEquals(0, node.awaitEnd());
        assertLogged("--sole-survivor");
        cluster.start(node, "--sole-survivor");
        assertEquals(0, node.awaitEnd(), node::log);
        assertLogged("Later writes are lost");
        isRepaired(List.of());
        try (var client = LongTimeoutClient.of(node.clientAddress())) {
            for (String name : KEYSPACES) {
                long revision = putEventually(client.keyspace(name));
                assertTrue(
                        name.equals("ring") || revision > Integer.MAX_VALUE,
                        "a new epoch in " + name);
            }
        }
        stop();
    }

    private void refusesDamagedSmallFiles(String way, String... names) {
        for (String name : names) {
            Path file = node.dataDir().resolve(name);
            String intact = BitFlipper.read(file);
            flipper.flip(file, 0, intact.length());
            start();
            assertNotEquals(0, node.awaitEnd());
            assertLogged("'" + name + "' is damaged");
            assertLogged(way);
            BitFlipper.write(file, intact);
        }
    }

    private void fill(LocalCluster started, int copies) {
        cluster = started;
        node = cluster.node("n1");
        String all = Integer.toString(copies);
        try (var client = LongTimeoutClient.of(cluster.endpoints())) {
            GroupKeyspaces.createWithOtherEngine(client, "own");
            cluster.kvctl(0, "keyspace", "create", "placed", "--group", "new", "--copies", all);
            cluster.kvctl(
                    0,
                    "keyspace",
                    "create",
                    "ring",
                    "--replication",
                    "quorum",
                    "--copies",
                    all,
                    "--r",
                    "1",
                    "--w",
                    Integer.toString(copies / 2 + 1));
            cluster.awaitReplicas("ring");
            for (String name : KEYSPACES) {
                KvClient keyspace = client.keyspace(name);
                if (!name.equals("ring")) awaitBlobFiles(keyspace, name);
                keys(0, KEYS).stream()
                        .map(i -> keyspace.putAsync(key(i), Bytes.utf8(value(name, i))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
        awaitAllValues();
    }

    /** A store gets its blob files some time after its first large value. */
    private void awaitBlobFiles(KvClient keyspace, String name) {
        Eventually.holds(() -> {
            keyspace.put(Bytes.utf8("large"), Bytes.utf8(" ".repeat(PAGE_BYTES)));
            assertTrue(BlobFamily.isReady(store(name)));
        });
    }

    /** Starts the node. It must serve all values, and have replaced these files. */
    private void isRepaired(List<Path> damaged) {
        start();
        Eventually.holds(() -> {
            assertAllValues();
            for (Path file : damaged) assertFalse(Files.exists(file), file::toString);
        });
        node.awaitReady();
    }

    private void awaitAllValues() {
        Eventually.holds(this::assertAllValues);
    }

    private void assertAllValues() {
        if (!node.isAlive()) throw new IllegalStateException("the node has ended:\n" + logged());
        KEYSPACES.forEach(name -> assertTrue(serves(name), name));
    }

    /** Whether the node serves all keys of a keyspace now. A wrong value ends the test at once. */
    private boolean serves(String name) {
        try (var client = LongTimeoutClient.of(node.clientAddress(), Consistency.EVENTUAL)) {
            List<KeyValue> found =
                    client.with(client.options().withTimeout(Duration.ofMillis(500)))
                            .keyspace(name)
                            .range(RangeQuery.prefix(Bytes.utf8("key-")))
                            .kvs();
            for (int i = 0; i < found.size(); i++) {
                if (!found.get(i).value().equals(Bytes.utf8(value(name, i))))
                    throw new IllegalStateException(name + " has served " + found.get(i));
            }
            return found.size() == KEYS;
        } catch (KvException notServed) {
            return false;
        }
    }

    /** Returns the write's revision. */
    private static long putEventually(KvClient client) {
        return Eventually.get(() -> {
            try {
                return client.put(Bytes.utf8("after"), Bytes.EMPTY).header().revision();
            } catch (KvException notDone) {
                throw new AssertionError(notDone);
            }
        });
    }

    private List<Path> flipInSmallValue(String name) {
        return flipper.flipIn(
                store(name), TABLES, value(name, flipper.oneOf(keys(LARGE_KEYS, KEYS))));
    }

    /** Flips a bit in the checksum of the journal's last batch. */
    private void flipInLastBatch() {
        int at = BitFlipper.read(segment()).lastIndexOf("QJB1");
        int checksum = at + 28;
        flipper.flip(segment(), checksum, checksum + Integer.BYTES);
    }

    private void zeroPage(int at) throws IOException {
        try (var file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.seek(at);
            file.write(new byte[PAGE_BYTES]);
        }
    }

    private Path segment() {
        return BitFlipper.files(node.dataDir().resolve("journal"), SEGMENTS).getLast();
    }

    private Path store(String keyspace) {
        int group = KEYSPACES.indexOf(keyspace) + 1;
        return node.dataDir().resolve(group == 1 ? "store" : "groups/" + group);
    }

    private void putBack(Path intact) {
        node.wipe();
        FileTree.copy(intact, node.dataDir());
    }

    private void start() {
        loggedBefore = node.log().length();
        cluster.start(node);
    }

    private void stop() {
        assertEquals(0, node.terminate(), node::log);
    }

    /** The node's log since its last start. */
    private String logged() {
        return node.log().substring(loggedBefore);
    }

    private void assertLogged(String text) {
        Eventually.holds(() -> assertTrue(logged().contains(text), () -> text + " in " + logged()));
    }

    private static List<Integer> keys(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-" + (100 + number));
    }

    private static String value(String keyspace, int number) {
        return (keyspace + number + ";").repeat(number < LARGE_KEYS ? 1_000 : 20);
    }
}
