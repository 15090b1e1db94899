package io.quorate.deploy.etcd;

import static io.quorate.deploy.etcd.EtcdClient.bytes;
import static io.quorate.deploy.etcd.EtcdClient.prefix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;

import io.grpc.StatusRuntimeException;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.Mvcc;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * What {@link EtcdDifferentialIT} cannot reach: newer behaviour, large requests, time and members.
 */
@Timeout(300)
class EtcdApiIT {

    private static final Etcd.Empty EMPTY = Etcd.Empty.getDefaultInstance();
    private static final Etcd.WatchRequest PROGRESS =
            Etcd.WatchRequest.newBuilder().setProgressRequest(EMPTY).build();

    private static LocalCluster cluster;
    private static EtcdClient follower;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("etcd-api", 3, "--etcd-version=3.5.24");
        follower =
                new EtcdClient(
                        cluster.nodes().stream()
                                .filter(node -> !node.leads())
                                .findFirst()
                                .orElseThrow()
                                .clientAddress());
    }

    @AfterAll
    static void stop() {
        follower.close();
        cluster.close();
    }

    private static Etcd.WatchCreateRequest.Builder watchOf(String prefix) {
        return Etcd.WatchCreateRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix + "~"));
    }

    private static Etcd.WatchRequest create(Etcd.WatchCreateRequest.Builder watch) {
        return Etcd.WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    private static Etcd.LeaseGrantResponse grant(long ttl) {
        return follower.call(
                LeaseGrpc.getLeaseGrantMethod(),
                Etcd.LeaseGrantRequest.newBuilder().setTTL(ttl).build());
    }

    private static void assertRefused(String message, Runnable call) {
        assertEquals(message, assertThrows(StatusRuntimeException.class, call::run).getMessage());
    }

    @Test
    void aFollowerHasAppliedWhatItAcknowledges() {
        for (int i = 0; i < 200; i++) {
            long revision = follower.put(bytes("applied"), bytes("v" + i));
            assertEquals(
                    revision,
                    follower.range(prefix("applied").setSerializable(true))
                            .getKvs(0)
                            .getModRevision());
        }
        assertEquals("v199\n", cluster.kvctl(0, "get", "applied").text());
    }

    @Test
    void theLargestValueIsStoredAndWatchedWithItsPreviousOne() throws Exception {
        ByteString value = ByteString.copyFrom(new byte[1_572_800]);
        follower.put(bytes("large"), value);
        var watch = follower.watch(watchOf("large").setPrevKv(true));
        assertTrue(watch.read().getCreated());
        follower.put(bytes("large"), value);
        Mvcc.Event event = watch.read().getEvents(0);
        watch.cancel("the test has its event", null);

        assertEquals(
                List.of(value, value),
                List.of(event.getKv().getValue(), event.getPrevKv().getValue()));
        assertEquals(value.size() + 1, cluster.kvctl(0, "get", "large").out().length);
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: request is too large",
                () -> follower.put(bytes("large"), value.concat(bytes("x".repeat(100)))));
    }

    @ParameterizedTest
    @CsvSource({"many/, 25000, 10", "wide/, 60, 300000"})
    void aRangeOfAnySizeIsCountedReadAndDeleted(String prefix, int keys, int valueBytes)
            throws Exception {
        follower.putMany(prefix, keys, valueBytes);
        follower.put(bytes(prefix + "~"), bytes("beyond"));

        Etcd.RangeResponse page = follower.range(prefix(prefix).setLimit(30));
        assertEquals(
                List.of(30, (long) keys, true),
                List.of(page.getKvsCount(), page.getCount(), page.getMore()));
        assertEquals(keys, follower.range(prefix(prefix)).getKvsCount());
        var watch = follower.watch(watchOf(prefix).setPrevKv(true));
        assertTrue(watch.read().getCreated());
        long revision = follower.put(bytes("elsewhere"), bytes("v")) + 1;
        Etcd.DeleteRangeResponse deleted = follower.delete(bytes(prefix), bytes(prefix + "~"));
        assertEquals(
                List.of((long) keys, revision),
                List.of(deleted.getDeleted(), deleted.getHeader().getRevision()));
        List<Mvcc.Event> events = new ArrayList<>();
        for (boolean isFragment = true; isFragment; ) {
            Etcd.WatchResponse response = watch.read();
            events.addAll(response.getEventsList());
            isFragment = response.getFragment();
        }
        watch.cancel("the test has its events", null);
        assertEquals(
                keys,
                events.stream()
                        .filter(its ->
                                its.getKv().getModRevision() == revision
                                        && its.getPrevKv().getValue().size() == valueBytes)
                        .count());
        assertEquals(
                keys,
                follower.range(prefix(prefix).setRevision(revision - 1).setCountOnly(true))
                        .getCount());
        assertEquals(
                1, follower.range(prefix(prefix).setRangeEnd(bytes(prefix + "~~"))).getCount());
    }

    /** etcd's Go client would drop it. */
    @Test
    void rangesOfSeveralPagesThatMeetComeWholeAndInOrder() throws Exception {
        follower.putMany("mixed/a/", 40, 50_000);
        follower.putMany("mixed/b/", 2_000, 1_000);
        follower.putMany("mixed/c/", 40, 50_000);
        List<ByteString> expected = keysOf(follower.range(prefix("mixed/").setKeysOnly(true)));
        assertEquals(2_080, expected.size());

        Callable<List<ByteString>> read = () -> keysOf(follower.range(prefix("mixed/")));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var keys : threads.invokeAll(Collections.nCopies(6, read)))
                assertEquals(expected, keys.get());
        }
        follower.delete(bytes("mixed/"), bytes("mixed0"));
    }

    private static List<ByteString> keysOf(Etcd.RangeResponse range) {
        return range.getKvsList().stream().map(Mvcc.KeyValue::getKey).toList();
    }

    @Test
    void nothingComesBetweenTheFragmentsOfAWatch() throws Exception {
        int watches = 6;
        int keys = 200;
        follower.putMany("between/", keys, 100_000);
        var stream = follower.watch(watchOf("tick"));
        for (int i = 1; i < watches; i++)
            stream.write(create(watchOf("between/").setPrevKv(true).setFragment(i % 2 == 0)));
        for (int i = 0; i < watches; i++) assertTrue(stream.read().getCreated());
        follower.delete(bytes("between/"), bytes("between/~"));
        long events = 0;
        int ticks = 0;
        for (var last = Etcd.WatchResponse.getDefaultInstance();
                events < (watches - 1) * keys + ticks; ) {
            if (last.getFragment()) {
                follower.put(bytes("tick"), bytes("v"));
                ticks++;
            }
            Etcd.WatchResponse response = stream.read();
            if (last.getFragment()) assertEquals(last.getWatchId(), response.getWatchId());
            events += response.getEventsCount();
            last = response;
        }
        stream.cancel("the test has its events", null);
        assertTrue(ticks > watches);
    }

    @Test
    void aRangeBeyondABulkDeleteGoesInParts() {
        String prefix = "leased/" + "x".repeat(4_000);
        var put = Etcd.PutRequest.newBuilder().setLease(grant(600).getID());
        for (int part = 0; part < 20; part++) {
            var txn = Etcd.TxnRequest.newBuilder();
            for (int i = 0; i < 128; i++)
                txn.addSuccessBuilder().setRequestPut(put.setKey(bytes(prefix + part + "/" + i)));
            follower.call(KVGrpc.getTxnMethod(), txn.build());
        }
        // Each of these fills a page, at the start of the range and at its end.
        follower.putMany("leased/a", 3, 1_000_000);
        follower.putMany("leased/z", 3, 1_000_000);
        long before = follower.put(bytes("elsewhere"), bytes("v"));
        Etcd.DeleteRangeResponse deleted = follower.delete(bytes("leased/"), bytes("leased/~"));
        assertEquals(20 * 128 + 6, deleted.getDeleted());
        assertTrue(deleted.getHeader().getRevision() > before + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevisionComesWholeUnlessFragmentsAreAskedFor(boolean fragment) throws Exception {
        follower.putMany("whole/", 100, 18_000);
        var watch = follower.watch(watchOf("whole/").setPrevKv(true).setFragment(fragment));
        assertTrue(watch.read().getCreated());
        follower.delete(bytes("whole/"), bytes("whole/~"));

        List<Etcd.WatchResponse> responses = new ArrayList<>(List.of(watch.read()));
        while (responses.getLast().getFragment()) responses.add(watch.read());
        watch.cancel("the test has its events", null);

        assertEquals(100, responses.stream().mapToInt(Etcd.WatchResponse::getEventsCount).sum());
        assertEquals(fragment, responses.size() > 1);
    }

    @Test
    void aStreamNumbersItsWatchesAndAnswersProgressForAll() throws Exception {
        long now = follower.put(bytes("elsewhere"), bytes("v"));
        var stream = follower.watch(watchOf("p/").setStartRevision(now + 2));
        assertEquals(0, stream.read().getWatchId());
        stream.write(create(watchOf("q/")));
        assertEquals(1, stream.read().getWatchId());
        stream.write(create(watchOf("r/").setWatchId(1)));
        assertEquals(
                "mvcc: duplicate watch ID provided on the WatchStream",
                stream.read().getCancelReason());

        follower.put(bytes("p/early"), bytes("v"));
        follower.put(bytes("p/due"), bytes("v"));
        assertEquals(
                List.of(bytes("p/due")),
                stream.read().getEventsList().stream().map(its -> its.getKv().getKey()).toList());
        long newest = follower.put(bytes("elsewhere"), bytes("v"));
        stream.write(PROGRESS);
        Etcd.WatchResponse progress = stream.read();
        assertEquals(
                List.of(-1L, newest),
                List.of(progress.getWatchId(), progress.getHeader().getRevision()));

        for (long id : new long[] {99, 1})
            stream.write(
                    Etcd.WatchRequest.newBuilder()
                            .setCancelRequest(Etcd.WatchCancelRequest.newBuilder().setWatchId(id))
                            .build());
        Etcd.WatchResponse cancelled = stream.read();
        stream.cancel("the test is over", null);
        assertEquals(List.of(1L, true), List.of(cancelled.getWatchId(), cancelled.getCanceled()));
    }

    @Test
    void leasesHaveEtcdsBoundsAndEnd() throws Exception {

        long longest = grant(9_000_000_000L).getID();
        assertRefused("OUT_OF_RANGE: etcdserver: too large lease TTL", () -> grant(9_000_000_001L));
        Etcd.LeaseGrantResponse brief = grant(1L);
        assertEquals(2, brief.getTTL());
        cluster.nodes()
                .getFirst()
                .await(
                        Duration.ofMinutes(1),
                        "has ended the lease",
                        () ->
                                follower.call(
                                                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                                                        Etcd.LeaseTimeToLiveRequest.newBuilder()
                                                                .setID(brief.getID())
                                                                .build())
                                                .getTTL()
                                        == -1);

        var stream = follower.stream(LeaseGrpc.getLeaseKeepAliveMethod());
        for (long id : new long[] {brief.getID(), -5, longest})
            stream.write(Etcd.LeaseKeepAliveRequest.newBuilder().setID(id).build());
        stream.halfClose();
        assertEquals(
                List.of(0L, 0L, 9_000_000_000L),
                List.of(stream.read().getTTL(), stream.read().getTTL(), stream.read().getTTL()));
        assertNull(stream.read());
    }

    @Test
    void aCancelledLockLeavesNoPlace() throws Exception {
        var lock = EtcdLock.LockRequest.newBuilder().setName(bytes("cancelled")).build();
        ByteString held = follower.call(LockGrpc.getLockMethod(), lock).getKey();
        for (int millis = 1; millis < 40; millis++) {
            var impatient =
                    LockGrpc.newBlockingStub(follower.channel)
                            .withDeadlineAfter(Duration.ofMillis(millis));
            assertThrows(StatusRuntimeException.class, () -> impatient.lock(lock));
        }
        // The leases that the member has granted for them last a minute.
        cluster.nodes()
                .getFirst()
                .await(
                        Duration.ofSeconds(45),
                        "has only the holder",
                        () ->
                                follower.range(prefix("cancelled/")).getKvsList().stream()
                                        .map(Mvcc.KeyValue::getKey)
                                        .toList()
                                        .equals(List.of(held)));
    }

    @Test
    void renewalsAndWaitersOutlastAFrozenLeader() throws Exception {
        try (var own = LocalCluster.started("etcd-frozen", 3)) {
            KvdNode leader = own.awaitLeader();
            KvdNode other = own.nodes().get(leader.id().equals("n1") ? 1 : 0);
            try (var client = new EtcdClient(other.clientAddress())) {
                var lock = EtcdLock.LockRequest.newBuilder().setName(bytes("job"));
                var grant = Etcd.LeaseGrantRequest.newBuilder().setTTL(600);
                for (int lease : List.of(1, 2))
                    client.call(LeaseGrpc.getLeaseGrantMethod(), grant.setID(lease).build());
                ByteString held =
                        client.call(LockGrpc.getLockMethod(), lock.setLease(1).build()).getKey();
                var waiter = LockGrpc.newFutureStub(client.channel).lock(lock.setLease(2).build());
                other.await(
                        Duration.ofMinutes(1),
                        "has a waiter",
                        () -> client.range(prefix("job/")).getCount() == 2);

                leader.pause();
                var renewals = client.stream(LeaseGrpc.getLeaseKeepAliveMethod());
                renewals.write(Etcd.LeaseKeepAliveRequest.newBuilder().setID(1).build());
                assertEquals(600, renewals.read().getTTL());
                client.delete(held, ByteString.EMPTY);
                assertEquals(bytes("job/2"), waiter.get().getKey());
            }
        }
    }

    /** A cluster's version rises only when its leader has met all members. */
    @Test
    void theHigherLimitsWaitForTheClustersVersion() {
        try (var young = LocalCluster.of("etcd-version", 3)) {
            List<KvdNode> nodes = young.nodes();
            nodes.subList(0, 2).forEach(young::start);
            nodes.subList(0, 2).forEach(KvdNode::awaitReady);
            String large = "x".repeat(1_200_000);
            for (var call : List.of(List.of("put", "k", large), List.of("lease", "grant", "31d"))) {
                var words =
                        Stream.concat(Stream.of("--timeout", "5s"), call.stream())
                                .toArray(String[]::new);
                Eventually.refused(
                        "need cluster version 5",
                        () -> InProcessKvctl.kvctl(young.endpoints(), words));
            }
            young.kvctl(0, "put", "k", large.substring(0, 1 << 20));
            young.startAll();
            young.awaitNewestVersion();
            young.kvctl(0, "put", "k", large);
            young.kvctl(0, "lease", "grant", "31d");
        }
    }

    @Test
    void membersAgreeOnMembersLeaderAndHash() {
        long revision = follower.put(bytes("hashed"), bytes("v"));
        var members = follower.call(ClusterGrpc.getMemberListMethod(), EMPTY).getMembersList();
        assertEquals(
                cluster.nodes().stream().map(node -> "http://" + node.clientAddress()).toList(),
                members.stream().map(its -> its.getClientURLs(0)).toList());
        Set<Object> answers = new HashSet<>();
        for (Etcd.Member member : members) {
            try (var client = new EtcdClient(URI.create(member.getClientURLs(0)).getAuthority())) {
                Etcd.StatusResponse status = client.call(MaintenanceGrpc.getStatusMethod(), EMPTY);
                assertEquals(member.getID(), status.getHeader().getMemberId());
                assertEquals(List.of(), status.getErrorsList());
                assertEquals("3.5.24", status.getVersion());
                int hash =
                        client.call(
                                        MaintenanceGrpc.getHashKVMethod(),
                                        Etcd.HashKVRequest.newBuilder()
                                                .setRevision(revision)
                                                .build())
                                .getHash();
                answers.add(List.of(status.getLeader(), hash));
            }
        }
        assertEquals(1, answers.size(), answers::toString);
        assertRefused(
                "FAILED_PRECONDITION: etcdserver: not leader",
                () ->
                        follower.call(
                                MaintenanceGrpc.getMoveLeaderMethod(),
                                Etcd.MoveLeaderRequest.getDefaultInstance()));
        assertRefused(
                "UNIMPLEMENTED: Quorate does not serve this call of etcd: use kvctl member add",
                () -> follower.call(ClusterGrpc.getMemberAddMethod(), EMPTY));
    }

    /** As an API server has them: a list in pages, and watches that are behind. */
    @Test
    void tenThousandObjectsOf20KibAndAHundredWatchesFitTheMemory() throws Exception {
        var stream = follower.watch(watchOf("pods/0000").setPrevKv(true));
        for (int i = 1; i < 100; i++)
            stream.write(create(watchOf("pods/00%02d".formatted(i)).setPrevKv(true)));
        for (int i = 0; i < 100; i++) assertTrue(stream.read().getCreated());
        follower.putMany("pods/", 10_000, 20 << 10);

        int listed = 0;
        for (var request = prefix("pods/").setLimit(10_000); listed < 10_000; ) {
            Etcd.RangeResponse page = follower.range(request);
            assertEquals(10_000 - listed, page.getCount());
            listed += page.getKvsCount();
            request.setRevision(page.getHeader().getRevision())
                    .setKey(page.getKvsList().getLast().getKey().concat(bytes("\0")));
        }
        Set<ByteString> watched = new HashSet<>();
        while (watched.size() < 10_000)
            for (Mvcc.Event event : stream.read().getEventsList())
                assertTrue(watched.add(event.getKv().getKey()));
        stream.cancel("the test has its events", null);
        assertRefused(
                "INVALID_ARGUMENT: etcdserver: request is too large",
                () -> follower.range(prefix("pods/")));
        assertEquals(10_000, follower.delete(bytes("pods/"), bytes("pods/~")).getDeleted());
    }

    @Test
    void aRangeOfMoreThan16MiBComesAsJsonAndATransactionDeletesHalfOfIt() throws Exception {
        for (String half : List.of("routes/a/", "routes/b/")) follower.putMany(half, 100, 90_000);
        follower.putMany("routes/c/", 2_000, 1_000);
        String range = "{\"key\":\"cm91dGVzLw==\",\"range_end\":\"cm91dGVzMA==\"}";
        String json =
                SystemCommands.run(
                        "curl",
                        "-sf",
                        "-d",
                        range,
                        "http://" + cluster.nodes().getFirst().clientAddress() + "/v3/kv/range");
        var parsed = Etcd.RangeResponse.newBuilder();
        JsonFormat.parser().merge(json, parsed);
        assertEquals(List.of(2_200L, 2_200), List.of(parsed.getCount(), parsed.getKvsCount()));
        assertTrue(parsed.getKvsList().equals(follower.range(prefix("routes/")).getKvsList()));

        var delete =
                Etcd.DeleteRangeRequest.newBuilder()
                        .setKey(bytes("routes/a/"))
                        .setRangeEnd(bytes("routes/a0"));
        var txn =
                Etcd.TxnRequest.newBuilder()
                        .addSuccess(Etcd.RequestOp.newBuilder().setRequestDeleteRange(delete));
        assertEquals(
                100,
                follower.call(KVGrpc.getTxnMethod(), txn.build())
                        .getResponses(0)
                        .getResponseDeleteRange()
                        .getDeleted());
        follower.delete(bytes("routes/"), bytes("routes0"));
    }
}
