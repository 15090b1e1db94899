package io.quorate.api.partition;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.MetadataUtils;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.TestNodes;
import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.Kv;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.Partitions;
import io.quorate.client.Pipeline;
import io.quorate.client.PutResult;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Session;
import io.quorate.client.TenantSettings;
import io.quorate.client.Token;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.core.Guarantee;
import io.quorate.client.core.Reason;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Partitioned keyspaces at a real node, through the Java client. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PartitionCallsTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final int CALLERS = 4;
    private static final int CALLS = Integer.getInteger("partitions.calls", 4_000);

    private static TestNodes nodes;
    private static KvClient plain;
    private static KvClient client;

    /** It has four partitions, and a depth of 2. Each test has keys of its own. */
    private static KvClient users;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new TestNodes(directory, 1);
        nodes.start(1);
        nodes.awaitReady(1);
        String address = nodes.clientPort(1).toString();
        plain = KvClient.of(address);
        client = plain.with(plain.options().withTimeout(DEADLINE));
        Await.until(
                "the cluster has partitions",
                () ->
                        client.statusAsync(address).join().clusterVersion()
                                >= ClusterVersion.WITH_PARTITIONS);
        users = create("users", 4, 2);
    }

    @AfterAll
    static void stop() {
        plain.close();
        nodes.close();
    }

    private static KvClient create(String name, int partitions, int depth) {
        client.keyspaces()
                .createPartitioned(
                        name, KeyspaceLimits.NONE, partitions, depth, TenantSettings.DEFAULT);
        KvClient created = client.keyspace(name);
        // The range waits for a leader of every partition, as a plain stub would not.
        assertEquals(List.of(), keys(created, RangeQuery.prefix(Bytes.EMPTY)));
        return created;
    }

    private static Partitioning partitions() {
        return client.keyspaces().partitioning("users").orElseThrow();
    }

    /** Puts twelve keys below a prefix, which lie in all partitions of {@link #users}. */
    private static List<Bytes> fill(Kv store, String prefix) {
        List<Bytes> keys = IntStream.range(10, 22).mapToObj(i -> utf8(prefix + i)).toList();
        keys.forEach(key -> store.put(key, key));
        assertEquals(4, keys.stream().map(partitions()::of).distinct().count());
        return keys;
    }

    private static List<Bytes> keys(Kv store, RangeQuery query) {
        return store.range(query).kvs().stream().map(KeyValue::key).toList();
    }

    private static void assertRefused(Reason reason, String words, Executable call) {
        KvException why = assertThrows(KvException.class, call);
        assertEquals(reason, why.reason(), why::toString);
        assertTrue(why.getMessage().contains(words), why::toString);
    }

    /** It takes longest, and so it comes last. */
    @Test
    @Order(Integer.MAX_VALUE)
    void seededCallsGiveTheSameResultsAsInAnOrdinaryKeyspace() {
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            client.keyspaces().create("whole" + i, KeyspaceLimits.NONE);
            KvClient whole = client.keyspace("whole" + i);
            KvClient split = create("split" + i, 2 + i, i % 3);
            var calls = new DifferentialCalls(i);
            callers.add(
                    CompletableFuture.runAsync(
                            () -> compare(calls, whole, split), Thread.ofVirtual()::start));
        }
        callers.forEach(CompletableFuture::join);
    }

    private static void compare(DifferentialCalls calls, KvClient whole, KvClient split) {
        for (int i = 0; i < CALLS / CALLERS; i++) {
            DifferentialCalls.Call call = calls.next();
            assertEquals(call.result().apply(whole), call.result().apply(split), call.words());
        }
    }

    @Test
    void aWatchGoesOnFromTheTokenOfARangeAndFromItsOwn() {
        Bytes prefix = utf8("watch/");
        users.put(utf8("watch/before"), prefix);
        Token token = tokenOf(prefix);
        List<Bytes> written = fill(users, "watch/");
        List<Bytes> seen = new ArrayList<>();
        while (seen.size() < written.size()) {
            try (Watch watch = users.resumeWatch(WatchQuery.prefix(prefix), token)) {
                seen.addAll(nextKeys(watch, 1));
                token = watch.token().orElseThrow();
            }
        }
        assertEquals(written, seen.stream().sorted().toList());
    }

    @Test
    void aWatchGoesOnByItselfAfterARestart() throws Exception {
        Bytes prefix = utf8("restart/");
        try (Watch watch = users.resumeWatch(WatchQuery.prefix(prefix), tokenOf(prefix))) {
            assertEquals(fill(users, "restart/a"), nextKeys(watch, 12));
            nodes.start(1);
            nodes.awaitReady(1);
            assertEquals(fill(users, "restart/b"), nextKeys(watch, 12));
        }
    }

    @Test
    void theFirstMarkOfAWatchStandsForAllPartitions() {
        WatchQuery quiet = WatchQuery.prefix(utf8("mark/"));
        try (Watch watch = users.watch(quiet)) {
            assertEquals(List.of(), watch.poll(DEADLINE).orElseThrow().changes());
            users.put(utf8("mark/1"), Bytes.EMPTY);
            assertEquals(1, watch.poll(DEADLINE).orElseThrow().changes().size());
        }
    }

    @Test
    void aTokenOfAnotherKeyspaceAndARevisionAreRefused() {
        WatchQuery all = WatchQuery.prefix(Bytes.EMPTY);
        try (Watch foreign = create("other", 2, 0).resumeWatch(all, tokenOf(utf8("a")));
                Watch past = users.watch(all.from(1))) {
            assertRefused(Reason.INVALID, "another keyspace", () -> foreign.poll(DEADLINE));
            assertRefused(Reason.UNSUPPORTED, "token", () -> past.poll(DEADLINE));
        }
    }

    private static Token tokenOf(Bytes prefix) {
        try (RangePages pages = users.pages(RangeQuery.prefix(prefix))) {
            pages.forEachRemaining(_ -> {});
            return pages.token().orElseThrow();
        }
    }

    /** The keys of a watch's next changes, sorted. */
    private static List<Bytes> nextKeys(Watch watch, int count) {
        List<Bytes> keys = new ArrayList<>();
        while (keys.size() < count)
            watch.poll(DEADLINE).orElseThrow().changes().forEach(change -> keys.add(change.key()));
        return keys.stream().sorted().toList();
    }

    @Test
    void aCallThatNamesAnotherPartitionIsPassedOn() throws StatusException {
        var kv = KvGrpc.newBlockingV2Stub(nodes.plain(nodes.clientPort(1)));
        for (Bytes key : fill(users, "plain/")) {
            var get = GetRequest.newBuilder().setKey(ByteString.copyFrom(key.toArray()));
            get.getContextBuilder().setKeyspace("users");
            assertEquals(get.getKey(), kv.get(get.build()).getKv().getValue());
        }
    }

    @Test
    void anOldClientsGetGivesItsPartitionOneRevision() throws Exception {
        KvClient fresh = create("fresh", 2, 0);
        assertEquals(0, fresh.get(utf8("key")).header().revision());
        var kv = KvGrpc.newBlockingV2Stub(nodes.plain(nodes.clientPort(1)));
        var get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"));
        get.getContextBuilder().setKeyspace("fresh");
        // A new group can skip revisions only once it has the cluster's version.
        Await.until("the partition is available", () -> getsRevisionOne(kv, get.build()));
        assertEquals(1, kv.get(get.build()).getHeader().getRevision());
        assertEquals(2, fresh.put(utf8("key"), utf8("value")).header().revision());
        for (long from : List.of(1L, 2L)) {
            try (Watch watch = fresh.watch(WatchQuery.key(utf8("key")).from(from))) {
                assertEquals(List.of(utf8("key")), nextKeys(watch, 1));
            }
        }
    }

    private static boolean getsRevisionOne(KvGrpc.KvBlockingV2Stub kv, GetRequest get) {
        try {
            assertEquals(1, kv.get(get).getHeader().getRevision());
            return true;
        } catch (StatusException refused) {
            assertEquals(Status.Code.UNAVAILABLE, refused.getStatus().getCode());
            return false;
        }
    }

    @Test
    void aSessionRemembersWhatItsRangeHasShown() {
        fill(users, "shown/");
        Session reader = users.session();
        reader.range(RangeQuery.prefix(utf8("shown/")));
        for (Partitions.Partition partition :
                client.keyspaces().state("users").partitions().orElseThrow().all())
            assertEquals(
                    partition.revision(),
                    reader.token().floors().groups().get(partition.group()).read());
    }

    @Test
    void aSessionFindsItsWritesInAllPartitions() {
        Session session = users.session();
        List<Bytes> written = fill(session, "session/");
        assertEquals(written, keys(session, RangeQuery.prefix(utf8("session/"))));
        assertEquals(4, session.token().floors().groups().size());
        assertEquals(
                12, session.delete(new Keys.Range(utf8("session/"), utf8("session0"))).count());
        assertEquals(List.of(), keys(session, RangeQuery.prefix(utf8("session/"))));
    }

    @Test
    void aCacheDoesNotGoBackBehindARangeAcrossPartitions() {
        fill(users, "cached/");
        try (KvCache cache = users.cache(utf8("cached/10/"), Duration.ofHours(1), 1 << 20)) {
            cache.range(RangeQuery.prefix(utf8("cached/")));
            for (Partitions.Partition partition :
                    client.keyspaces().state("users").partitions().orElseThrow().all())
                assertEquals(
                        partition.revision(),
                        cache.session()
                                .token()
                                .floors()
                                .demand(partition.group(), Set.of(Guarantee.MONOTONIC_READS)));
        }
    }

    @Test
    void aPipelineKeepsItsOrderAcrossPartitions() {
        List<Bytes> keys = fill(users, "piped/");
        Partitioning partitions = partitions();
        Bytes far =
                keys.stream()
                        .filter(key -> partitions.of(key) != partitions.of(keys.getFirst()))
                        .findFirst()
                        .orElseThrow();
        Bytes large = Bytes.copyOf(new byte[100_000]);
        for (KvClient writer : List.of(users, users.exactlyOnce())) {
            try (Pipeline pipeline = writer.pipeline()) {
                List<CompletableFuture<PutResult>> puts = new ArrayList<>();
                for (int i = 0; i < 40; i++) puts.add(pipeline.put(keys.getFirst(), large));
                for (Bytes key : keys) puts.add(pipeline.put(key, key));
                pipeline.get(far).join();
                assertEquals(
                        keys.getFirst(), users.get(keys.getFirst()).kv().orElseThrow().value());
                puts.forEach(CompletableFuture::join);
            }
        }
    }

    @Test
    void aPipelinePerPartitionKeepsTheOrderOfEachKey() {
        List<Bytes> keys = fill(users, "loaded/");
        try (Pipeline pipeline = users.pipelinePerPartition()) {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            keys.forEach(key -> calls.add(pipeline.delete(key)));
            keys.forEach(key -> calls.add(pipeline.put(key, key)));
            calls.forEach(CompletableFuture::join);
        }
        assertEquals(keys, keys(users, RangeQuery.prefix(utf8("loaded/"))));
    }

    @Test
    void onlyTransactGoesAcrossPartitions() {
        List<Bytes> keys = fill(users, "txn/");
        Txn across =
                Txn.putAll(keys.stream().collect(Collectors.toMap(key -> key, _ -> Bytes.EMPTY)));
        assertRefused(Reason.UNSUPPORTED, "use transact", () -> users.txn(across));
        users.transact(txn -> {
            for (Bytes key : keys) txn.put(key, txn.get(keys.getLast()).orElseThrow());
            return keys;
        });
        for (Bytes key : keys)
            assertEquals(keys.getLast(), users.get(key).kv().orElseThrow().value());

        users.txn(Txn.putAll(Map.of(utf8("txn/7/cart"), utf8("a"), utf8("txn/7"), utf8("b"))));
        assertEquals(2, keys(users, RangeQuery.prefix(utf8("txn/7"))).size());
    }

    @Test
    void leasesAndLocksBelongToAPartitionKey() throws Exception {
        List<Bytes> keys = fill(users, "lease/");
        Bytes own = keys.getLast();
        Partitioning partitions = partitions();
        Bytes far =
                keys.stream()
                        .filter(key -> partitions.of(key) != partitions.of(own))
                        .findFirst()
                        .orElseThrow();
        users.partitionOf(own).leases().grant(77, Duration.ofHours(1));
        users.put(own, own, 77);
        assertRefused(Reason.LEASE_NOT_FOUND, "lease", () -> users.put(far, far, 77));
        assertEquals(1, users.partitionOf(own).leases().revoke(77).count());

        users.put(far, far, Duration.ofSeconds(1));
        Await.until("the key has expired", () -> users.get(far).kv().isEmpty());

        try (HeldLock lock = users.locks().lock(utf8("lease/21/lock"))) {
            lock.fenced().put(own, own);
            assertRefused(Reason.UNSUPPORTED, "fence", () -> lock.fenced().put(far, far));
        }
        assertRefused(Reason.INVALID, "partition key", () -> users.locks().lock(utf8("short")));
    }

    @Test
    void batchesAndExactlyOnceWritesReachTheirPartitions() {
        try (var batching =
                KvClient.builder()
                        .endpoints(List.of(nodes.clientPort(1).toString()))
                        .options(users.options())
                        .batching(Batching.ALWAYS)
                        .build()) {
            List<Bytes> batched = fill(batching, "batch/");
            for (Bytes key : batched) assertEquals(key, users.get(key).kv().orElseThrow().value());
        }
        assertEquals(
                fill(users.exactlyOnce(), "once/"), keys(users, RangeQuery.prefix(utf8("once/"))));
    }

    @Test
    void aSortedRangeHasMoreIfOnePartitionHas() {
        users.put(utf8("sorted/1/a"), Bytes.EMPTY);
        users.put(utf8("sorted/1/b"), Bytes.EMPTY);
        RangeQuery last = RangeQuery.prefix(utf8("sorted/")).limitedTo(1).reversed();

        assertEquals(List.of(utf8("sorted/1/b")), keys(users, last));
        assertTrue(users.range(last).more());
    }

    @Test
    void anExactlyOnceWriteThatNamesAnotherPartitionIsRefused() {
        Partitioning partitions = partitions();
        Bytes far =
                fill(users, "numbered/").stream()
                        .filter(key -> partitions.of(key) != 0)
                        .findFirst()
                        .orElseThrow();
        var headers = new Metadata();
        GroupHeader.pin(
                headers,
                client.keyspaces()
                        .state("users")
                        .partitions()
                        .orElseThrow()
                        .all()
                        .getFirst()
                        .group());
        var kv =
                KvGrpc.newBlockingV2Stub(nodes.plain(nodes.clientPort(1)))
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        var put = PutRequest.newBuilder().setKey(ByteString.copyFrom(far.toArray()));
        put.getContextBuilder().setKeyspace("users").setClientId(1).setSequence(1);

        var refused = assertThrows(StatusException.class, () -> kv.put(put.build()));

        assertTrue(refused.getMessage().contains("name the group of its"), refused::toString);
        assertEquals(far, users.get(far).kv().orElseThrow().value());
    }
}
