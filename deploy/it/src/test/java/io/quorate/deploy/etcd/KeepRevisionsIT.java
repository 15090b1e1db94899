package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.StatusException;
import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.cli.move.source.EtcdHistory;
import io.quorate.cli.move.source.MoveException;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KeyspaceLoader;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.TenantSettings;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.BackgroundKvctl;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.EtcdProcess;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.Mvcc;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Moves a real etcd into a keyspace with its revisions, and compares the two by etcd's API. */
@Timeout(300)
@EmbeddedNodes
class KeepRevisionsIT {

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final Etcd.Empty EMPTY = Etcd.Empty.getDefaultInstance();

    @AutoClose private static EtcdProcess etcd;
    @AutoClose private static EtcdClient source;
    @AutoClose private static LocalCluster cluster;
    @AutoClose private static KvClient client;
    private static int tests;

    private final String keyspace = "moved" + ++tests;
    @AutoClose private EtcdClient target;

    /** The revision at which etcd is empty and compacted when a test begins. */
    private long base;

    @BeforeAll
    static void start() {
        etcd = new EtcdProcess(Distribution.freshDirectory("keep-revisions-files"));
        source = new EtcdClient(etcd.address());
        cluster = LocalCluster.started("keep-revisions", 3);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
        // An etcd that was never compacted is copied from its first revision.
        source.put(bytes("first"), bytes("1"));
        client.keyspaces().createInNewGroup("whole", KeyspaceLimits.NONE);
        String report = cluster.kvctl(0, command("whole")).text();
        assertTrue(
                report.contains("1 key and 0 leases up to revision 2; watches resume from 2 on"),
                report);
    }

    @BeforeEach
    void beginEmpty() {
        source.put(bytes("old"), ALL);
        source.delete(ALL, ALL);
        base = compact();
        client.keyspaces().createInNewGroup(keyspace, KeyspaceLimits.NONE);
        target = EtcdClient.in(keyspace, cluster.node("n1").clientAddress());
    }

    @Test
    void revisionsLeasesAndHistoryAreKept() throws Exception {
        source.put(bytes("before"), bytes("1"));
        source.put(bytes("before"), bytes("2"));
        putWithLease("high", grant(Long.MAX_VALUE, 900));
        base = compact();
        grant(77, 800);
        putWithLease("revoked", grant(78, 700));
        source.call(
                LeaseGrpc.getLeaseRevokeMethod(),
                Etcd.LeaseRevokeRequest.newBuilder().setID(78).build());
        source.put(bytes("before"), bytes("3"));
        // The delete is one revision of 3 MB, which etcd sends in fragments.
        String wide = "w".repeat(1000);
        source.putMany(wide, 3000, 0);
        source.delete(bytes(wide + "000001"), bytes(wide + "~"));
        long last = revision();

        String report =
                cluster.kvctl(0, command(keyspace, "--keep-revisions", "-o", "json")).text();

        assertTrue(report.contains("\"base_revision\":" + base + ",\"revision\":" + last), report);
        assertSameKeys();
        assertEquals(events(source, base + 1, last), events(target, base + 1, last));
        assertEquals(Map.of(77L, 800L, Long.MAX_VALUE, 900L), leases(target));
        var renewals = target.stream(LeaseGrpc.getLeaseKeepAliveMethod());
        renewals.write(Etcd.LeaseKeepAliveRequest.newBuilder().setID(Long.MAX_VALUE).build());
        assertEquals(900, renewals.read().getTTL());
        assertTrue(target.put(bytes("next"), ALL) > last + 1_000_000);
    }

    @Test
    void aFollowerOutlivesEtcdAndALeaderAndEndsWithTheFinish() throws Exception {
        try (var follower =
                new BackgroundKvctl(
                        cluster.endpoints(), command(keyspace, "--follow", "-o", "json"))) {
            follower.awaitPrinted(
                    "{\"revision\":" + source.put(bytes("a"), ALL) + ",\"behind\":0}");
            KvClient store = client.keyspace(keyspace);
            assertEquals(
                    Reason.KEYSPACE_LOADING,
                    assertThrows(KvException.class, () -> store.get(Bytes.utf8("a"))).reason());
            assertPrints(0, "loading from etcd ", "keyspace", "describe", keyspace);
            assertPrints(
                    0, "\"base_revision\":" + base, "keyspace", "describe", keyspace, "-o", "json");

            etcd.kill();
            try {
                follower.awaitPrinted("trying again");
                assertPrints(
                        3,
                        "stays loading. Run the command again when etcd is back",
                        command(keyspace));
            } finally {
                etcd.restart();
            }
            source.channel.resetConnectBackoff();
            follower.awaitPrinted("{\"revision\":" + source.put(bytes("b"), ALL) + ",");

            var writes = CompletableFuture.runAsync(() -> source.putMany("k", 2000, 100));
            KvdNode leader = cluster.node(store.keyspaces().describe(keyspace).header().node());
            leader.kill();
            leader.awaitEnd();
            writes.join();
            follower.awaitPrinted("{\"revision\":" + source.put(bytes("c"), ALL) + ",");
            cluster.startAll();

            cluster.kvctl(0, command(keyspace));
            assertTrue(follower.awaitEnd().expect(0).text().endsWith("{\"loading\":false}\n"));
        }
        assertSameKeys();
        assertEquals(events(source, base + 1, revision()), events(target, base + 1, revision()));
    }

    @Test
    void anImporterThatDiedWithinARevisionIsContinued() throws Exception {
        source.putMany("k", 3, 0);
        var first = new KeyValue(Bytes.utf8("k000000"), Bytes.EMPTY, base + 1, base + 1, 1, 0);
        begin().apply(List.of(new KeyspaceLoader.Event(first, 0)));

        assertEquals("", cluster.kvctl(0, command(keyspace)).err());

        assertSameKeys();
        assertEquals(events(source, base + 1, base + 1), events(target, base + 1, base + 1));
    }

    @Test
    void anImportThatEtcdHasCompactedBeginsAgain() {
        source.putMany("k", 3, 0);
        try (var follower =
                new BackgroundKvctl(cluster.endpoints(), command(keyspace, "--follow"))) {
            follower.awaitPrinted("at revision " + revision() + ", 0 behind");
            assertTrue(
                    follower.interrupt()
                            .expect(0)
                            .text()
                            .endsWith("run this command without --follow\n"));
        }
        source.put(bytes("k000000"), bytes("changed"));
        source.delete(bytes("k000001"), ByteString.EMPTY);
        long compacted = compact();
        source.put(bytes("later"), ALL);

        assertPrints(0, "watches resume from " + (compacted + 1), command(keyspace));
        assertSameKeys();
    }

    /** The importer begins again after this failure, if a compaction overtakes its reads. */
    @Test
    void aReadOfCompactedRevisionsSaysSo() {
        var access =
                new EtcdAccess(HostPort.parse(etcd.address()), Optional.empty(), Optional.empty());
        try (var history = new EtcdHistory(access, Duration.ofMinutes(1));
                var events = history.events(base - 1)) {
            assertEquals(base, history.oldestRevision());
            List<Executable> reads =
                    List.of(
                            () -> history.keys(base - 1),
                            () -> {
                                while (true) events.take(Duration.ofMinutes(1));
                            });
            for (Executable read : reads)
                assertEquals(
                        MoveException.Why.CANNOT_RESUME,
                        assertThrows(MoveException.class, read).why());
        }
    }

    @Test
    void aKeyWhoseLeaseTheSourceLacksSoonGoes() {
        KeyspaceLoader loader = begin();
        loader.merge(List.of(new KeyValue(Bytes.utf8("a"), Bytes.EMPTY, 1, 1, 1, 5)).iterator());
        loader.finish(base);
        Polling.await("the key goes", () -> all(target).getCount() == 0);
    }

    @Test
    void aCopyThatDiffersBeginsAgain() {
        loadWithout("a");
        assertPrints(0, "the copy differs from etcd in 1 key; beginning again", command(keyspace));
        assertSameKeys();
    }

    @Test
    void aRefusedEventMakesTheCopyBeginAgain() {
        loadWithout("a");
        source.delete(bytes("a"), ByteString.EMPTY);
        assertPrints(0, "deletes a key that the keyspace lacks", command(keyspace));
        assertSameKeys();
    }

    /** The keyspace has etcd's cluster id, and a key that etcd had with another value. */
    @Test
    void anotherEtcdWithTheSameClusterIdIsRefused() {
        loadKey("a", source.put(bytes("a"), bytes("2")));
        source.put(bytes("b"), ALL);
        var before = client.keyspaces().state(keyspace).loading();
        assertPrints(1, "is loading from another etcd", command(keyspace));
        assertPrints(1, "is loading from another etcd", command(keyspace, "--follow"));
        compact();
        assertPrints(1, "is loading from another etcd", command(keyspace));
        source.put(bytes("a"), ALL);
        compact();
        assertPrints(1, "may be loading from another etcd", command(keyspace));
        assertEquals(before, client.keyspaces().state(keyspace).loading());
    }

    @Test
    void aFinishIsRefusedIfARareWriterComesWithinTheQuietPeriod() {
        String[] finish = importFrom(etcd.address(), "--quiet-period=1h");
        var refused =
                CompletableFuture.runAsync(() -> assertPrints(1, "stop etcd's writers", finish));
        while (!Polling.within(Duration.ofSeconds(2), Duration.ofMillis(20), refused::isDone))
            source.put(bytes("leader"), ALL);
        refused.join();
    }

    @Test
    void aFollowerLeavesAConnectionThatAProxyHasDropped() {
        // The short timeout also limits the follower's first call, so the group must have a leader.
        client.keyspaces().state(keyspace);
        try (var proxy = TcpProxy.to(etcd.address());
                var follower =
                        new BackgroundKvctl(
                                cluster.endpoints(),
                                importFrom(proxy.address(), "--follow", "--timeout=5s"))) {
            follower.awaitPrinted(" 0 behind");
            proxy.forgetConnections();
            follower.awaitPrinted("at revision " + source.put(bytes("a"), ALL) + ", 0 behind");
        }
    }

    private String[] importFrom(String address, String... more) {
        return "import --keep-revisions --keyspace %s --from-etcd %s %s"
                .formatted(keyspace, address, String.join(" ", more))
                .split(" ");
    }

    @Test
    void aNegativeLeaseIsRefusedBeforeTheLoadAndNoLongerOnceItIsRevoked() {
        putWithLease("k", grant(-26, 900));
        try {
            assertPrints(
                    1,
                    "etcd's lease -26 has a negative id, which Quorate cannot keep: give its keys"
                            + " another lease and run 'etcdctl lease revoke -- -1a'",
                    command(keyspace));
            assertEquals(Optional.empty(), client.keyspaces().state(keyspace).loading());
            source.put(bytes("k"), ALL);
        } finally {
            source.call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    Etcd.LeaseRevokeRequest.newBuilder().setID(-26).build());
        }
        assertPrints(0, "and not -26", command(keyspace));
        assertSameKeys();
    }

    @Test
    void aFollowerOutlivesAMoveOfTheOnlyReplica() throws Exception {
        client.keyspaces().delete(keyspace);
        client.keyspaces()
                .createLoading(
                        keyspace,
                        KeyspaceLimits.NONE,
                        TenantSettings.DEFAULT.withCopies(1),
                        sourceName(),
                        base);
        try (var follower =
                new BackgroundKvctl(cluster.endpoints(), command(keyspace, "--follow"))) {
            follower.awaitPrinted("at revision " + source.put(bytes("a"), ALL) + ", 0 behind");
            String from = client.keyspaces().state(keyspace).header().node();
            String to = from.equals("n1") ? "n2" : "n1";

            var writes = CompletableFuture.runAsync(() -> source.putMany("k", 2000, 100));
            cluster.kvctl(0, "group", "move", "--wait", keyspace, from, to);
            writes.join();

            follower.awaitPrinted("at revision " + source.put(bytes("b"), ALL) + ", 0 behind");
            assertEquals(to, client.keyspaces().state(keyspace).header().node());
            cluster.kvctl(0, command(keyspace));
            follower.awaitEnd().expect(0);
        }
        assertSameKeys();
        assertEquals(events(source, base + 1, revision()), events(target, base + 1, revision()));
    }

    @Test
    void aKeyspaceThatIsTooSmallStaysLoadingUntilItHasRoom() {
        source.putMany("k", 3, 0);
        client.keyspaces().alter(keyspace, KeyspaceLimits.NONE.withKeysMax(2));
        assertPrints(1, "stays loading", command(keyspace));
        client.keyspaces().alter(keyspace, KeyspaceLimits.NONE.withKeysMax(3));
        cluster.kvctl(0, command(keyspace));
        assertSameKeys();
    }

    @Test
    void aFullHistoryStopsTheImportUntilItsLimitIsRaised() {
        source.putMany("k", 3, 0);
        client.keyspaces().alterTenant(keyspace, KeyspaceLimits.NONE, 1);
        String error = cluster.kvctl(1, command(keyspace)).err();
        assertTrue(error.contains("of history") && !error.contains("beginning again"), error);
        client.keyspaces().alterTenant(keyspace, KeyspaceLimits.NONE, 0);
        cluster.kvctl(0, command(keyspace));
        assertSameKeys();
    }

    @Test
    void aFinishIsRefusedWhileEtcdIsWrittenAndTheKeyspaceCanBeDeleted() {
        var isOver = new AtomicBoolean();
        var writes =
                CompletableFuture.runAsync(() -> {
                    while (!isOver.get()) source.put(bytes("busy"), ALL);
                });
        try {
            assertPrints(
                    1,
                    "stop etcd's writers; the keyspace stays loading",
                    importFrom(etcd.address(), "--quiet-period=1h"));
        } finally {
            isOver.set(true);
            writes.join();
        }
        try (var follower =
                new BackgroundKvctl(cluster.endpoints(), command(keyspace, "--follow"))) {
            follower.awaitPrinted(" 0 behind");
            client.keyspaces().delete(keyspace);
            String error = follower.awaitEnd().expect(1).err();
            assertTrue(error.contains("etcd is unchanged"), error);
        }
    }

    @Test
    void aKeyspaceThatCannotTakeTheRevisionsIsRefused() {
        cluster.kvctl(0, "keyspace", "create", "ring", "--replication", "quorum");
        assertPrints(1, "is a quorum keyspace", command("ring"));
        assertPrints(1, "shares the revisions of group 1", command("default"));
        assertPrints(1, "is not empty", command("whole"));
        cluster.kvctl(1, command("missing"));
        client.keyspaces()
                .beginLoad(client.keyspaces().describe(keyspace).keyspace(), "etcd 1", base);
        assertPrints(1, "is loading from etcd 1, and this is etcd ", command(keyspace));
        for (String option : List.of("--prefix=a", "--checkpoint=c", "--dry-run", "file"))
            assertPrints(2, "--keep-revisions", command(keyspace, option));
        assertPrints(
                2, "without --keep-revisions", "import", "--from-etcd", etcd.address(), "--follow");
    }

    private static String[] command(String keyspace, String... more) {
        var words =
                new LinkedHashSet<>(
                        List.of(
                                "import",
                                "--keyspace",
                                keyspace,
                                "--from-etcd",
                                etcd.address(),
                                "--keep-revisions"));
        Collections.addAll(words, more);
        if (!words.contains("--follow")) words.add("--quiet-period=500ms");
        return words.toArray(String[]::new);
    }

    private static void assertPrints(int code, String words, String... arguments) {
        ProgramResult result = cluster.kvctl(code, arguments);
        assertTrue((result.text() + result.err()).contains(words), result::toString);
    }

    private static String sourceName() {
        return "etcd " + Long.toHexString(all(source).getHeader().getClusterId());
    }

    /** Begins the load as kvctl would. */
    private KeyspaceLoader begin() {
        return client.keyspaces()
                .beginLoad(client.keyspaces().describe(keyspace).keyspace(), sourceName(), base);
    }

    /** Loads etcd, but leaves out a key that it has at the base revision. */
    private void loadWithout(String key) {
        source.put(bytes(key), ALL);
        base = compact();
        loadKey("later", source.put(bytes("later"), bytes("1")));
    }

    private void loadKey(String key, long revision) {
        var kv = new KeyValue(Bytes.utf8(key), Bytes.utf8("1"), revision, revision, 1, 0);
        begin().apply(List.of(new KeyspaceLoader.Event(kv, 0)));
    }

    private void assertSameKeys() {
        assertEquals(all(source).getKvsList(), all(target).getKvsList());
    }

    private static Etcd.RangeResponse all(EtcdClient store) {
        return store.range(Etcd.RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL));
    }

    private static long revision() {
        return source.range(Etcd.RangeRequest.newBuilder().setKey(ALL)).getHeader().getRevision();
    }

    private static long compact() {
        long revision = revision();
        source.call(
                KVGrpc.getCompactMethod(),
                Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
        return revision;
    }

    private static long grant(long id, long seconds) {
        return source.call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        Etcd.LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build())
                .getID();
    }

    private static void putWithLease(String key, long lease) {
        source.call(
                KVGrpc.getPutMethod(),
                Etcd.PutRequest.newBuilder().setKey(bytes(key)).setLease(lease).build());
    }

    private static Map<Long, Long> leases(EtcdClient store) {
        Map<Long, Long> granted = new HashMap<>();
        for (var lease : store.call(LeaseGrpc.getLeaseLeasesMethod(), EMPTY).getLeasesList()) {
            var request = Etcd.LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).build();
            granted.put(
                    lease.getID(),
                    store.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getGrantedTTL());
        }
        return granted;
    }

    private static List<Mvcc.Event> events(EtcdClient store, long first, long last)
            throws StatusException, InterruptedException {
        var watch =
                store.watch(
                        Etcd.WatchCreateRequest.newBuilder()
                                .setKey(ALL)
                                .setRangeEnd(ALL)
                                .setStartRevision(first));
        List<Mvcc.Event> events = new ArrayList<>();
        while (events.isEmpty() || events.getLast().getKv().getModRevision() < last) {
            Etcd.WatchResponse response = watch.read();
            assertFalse(response.getCanceled(), response::toString);
            events.addAll(response.getEventsList());
        }
        watch.cancel("done", null);
        return events;
    }
}
