package io.quorate.api.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.NodeWithUsers;
import io.quorate.boot.RecordedLog;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.Grant;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.MicrometerMetrics;
import io.quorate.client.NotDoneException;
import io.quorate.client.Partitioning;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Right;
import io.quorate.client.Session;
import io.quorate.client.TenantSettings;
import io.quorate.client.Txn;
import io.quorate.client.core.Reason;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.WatchGrpc;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** When the Java client's cache serves reads, at one whole node with users. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class CacheCallsTest {

    private static final Bytes OLD = Bytes.utf8("old");
    private static final Bytes NEW = Bytes.utf8("new");
    private static final Duration SHORT = KvCache.STALENESS_MIN;
    private static final Duration LONG = KvCache.STALENESS_MAX;
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    private static NodeWithUsers node;
    private static KvClient root;

    private final String name = "p" + PREFIXES.incrementAndGet();
    private final Bytes prefix = Bytes.utf8(name + "/");
    private final Bytes key = Bytes.utf8(name + "/key");

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new NodeWithUsers(directory);
        root = builder().build();
    }

    @AfterAll
    static void stop() {
        root.close();
        node.close();
    }

    private static KvClient.Builder builder() {
        return KvClient.builder()
                .endpoints(List.of(node.address()))
                .credentials(Credentials.apiKey(node.rootKey()))
                .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)));
    }

    private KvCache serving(KvClient client, Duration bound) throws Exception {
        KvCache cache = client.cache(prefix, bound, 1 << 20);
        Await.until("the cache serves", () -> cache.stats().isServing());
        return cache;
    }

    private boolean hits(KvCache cache, Bytes value) {
        long before = cache.stats().hits();
        return cache.get(key).kv().filter(kv -> kv.value().equals(value)).isPresent()
                && cache.stats().hits() > before;
    }

    /** Runs a task whenever the client begins a call of a service. */
    private static ClientInterceptor before(String service, Runnable task) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                if (service.equals(method.getServiceName())) task.run();
                return next.newCall(method, options);
            }
        };
    }

    private static ClientInterceptor silencingWatches() {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                ClientCall<Q, A> call = next.newCall(method, options);
                if (!WatchGrpc.SERVICE_NAME.equals(method.getServiceName())) return call;
                return new SimpleForwardingClientCall<>(call) {
                    @Override
                    public void start(Listener<A> responses, Metadata headers) {
                        super.start(
                                new SimpleForwardingClientCallListener<>(responses) {
                                    @Override
                                    public void onMessage(A response) {}
                                },
                                headers);
                    }
                };
            }
        };
    }

    @Test
    void aHitShowsOneRevision() throws Exception {
        Bytes other = Bytes.utf8(name + "/other");
        try (KvCache cache = serving(root, LONG)) {
            for (int i = 0; i < 50; i++) {
                Bytes value = Bytes.utf8("value " + i);
                var both = root.txnAsync(Txn.putAll(Map.of(key, value, other, value)));
                while (!both.isDone()) {
                    List<KeyValue> kvs = cache.range(RangeQuery.prefix(prefix)).kvs();
                    if (kvs.isEmpty()) continue;
                    assertEquals(2, kvs.size());
                    assertEquals(kvs.getFirst().value(), kvs.getLast().value());
                }
            }
            Await.until("the last write is a hit", () -> hits(cache, Bytes.utf8("value 49")));
        }
    }

    /** A busy machine makes some intervals longer. */
    @Test
    void itAsksForTheRevisionThreeTimesWithinItsBound() throws Exception {
        List<Long> asked = new CopyOnWriteArrayList<>();
        var recorder = before(KeyspacesGrpc.SERVICE_NAME, () -> asked.add(System.nanoTime()));
        try (var client = builder().interceptors(recorder).build();
                var _ = serving(client, SHORT)) {
            Await.until(
                    "an interval is a third of the bound",
                    () ->
                            IntStream.range(2, asked.size())
                                    .mapToLong(i -> asked.get(i) - asked.get(i - 1))
                                    .anyMatch(nanos ->
                                            Math.abs(nanos - SHORT.toNanos() / 3)
                                                    < SHORT.toNanos() / 20));
        }
    }

    @Test
    void renewalsKeepNoCacheValidWhoseWatchLags() throws Exception {
        root.put(key, OLD);
        try (var client = builder().interceptors(silencingWatches()).build();
                KvCache cache = serving(client, SHORT)) {
            root.put(key, NEW);
            long writtenNanos = System.nanoTime();
            Await.until(
                    "the bound has passed",
                    () -> System.nanoTime() - writtenNanos > SHORT.toNanos());
            assertEquals(NEW, cache.get(key).kv().orElseThrow().value());
        }
    }

    @Test
    void itLoadsAgainAfterAMissedCompaction() throws Exception {
        root.put(key, OLD);
        var isFirst = new AtomicBoolean(true);
        Runnable compaction =
                () -> {
                    if (!isFirst.getAndSet(false)) return;
                    root.put(key, NEW);
                    root.put(OLD, OLD);
                    root.history().compact(root.put(OLD, OLD).header().revision());
                };
        try (var client =
                        builder().interceptors(before(WatchGrpc.SERVICE_NAME, compaction)).build();
                KvCache cache = client.cache(prefix, LONG, 1 << 20)) {
            Await.until("the new value is a hit", () -> hits(cache, NEW));
        }
    }

    @Test
    void aSessionThatHasWrittenElsewhereHitsAgainAfterAProgressMark() throws Exception {
        root.put(key, OLD);
        try (KvCache cache = serving(root, SHORT)) {
            long written = cache.session().put(OLD, OLD).header().revision();
            assertTrue(cache.get(key).header().revision() >= written);
            Await.until("it hits again", () -> hits(cache, OLD));
        }
    }

    @Test
    void aSessionThatHasUsedAnotherPartitionHits() throws Exception {
        root.keyspaces().createPartitioned(name, KeyspaceLimits.NONE, 2, 1, TenantSettings.DEFAULT);
        KvClient store = root.keyspace(name);
        Partitioning layout = store.keyspaces().partitioning(name).orElseThrow();
        Bytes elsewhere =
                IntStream.range(0, 100)
                        .mapToObj(i -> Bytes.utf8("other" + i))
                        .filter(other -> layout.of(other) != layout.of(key))
                        .findFirst()
                        .orElseThrow();
        store.put(key, OLD);
        try (KvCache cache = serving(store, LONG)) {
            Session session = store.session();
            session.put(elsewhere, NEW);
            assertTrue(hits(cache.in(session), OLD));
            assertEquals(NEW, cache.in(session).get(elsewhere).kv().orElseThrow().value());
            session.put(key, NEW);
            session.put(elsewhere, OLD);
            assertEquals(NEW, cache.in(session).get(key).kv().orElseThrow().value());
        }
    }

    @Test
    void eachKeyCounts200BytesMoreAndReadsAndLoadsAreCounted() throws Exception {
        root.put(key, OLD);
        long bytes = key.size() + OLD.size() + 200L;
        var registry = new SimpleMeterRegistry();
        try (var log = new RecordedLog("io.quorate.client");
                var client = builder().metrics(new MicrometerMetrics(registry)).build();
                KvCache exact = client.cache(prefix, LONG, bytes);
                KvCache small = client.cache(prefix, LONG, bytes - 1)) {
            var loads = registry.get("quorate.client.cache.loads").counter();
            Await.until("both have loaded", () -> exact.stats().isServing() && loads.count() >= 2);
            assertTrue(hits(exact, OLD));
            var filtered = RangeQuery.Revisions.ALL.withMod(1, 0);
            assertEquals(1, exact.range(RangeQuery.prefix(prefix).within(filtered)).kvs().size());
            assertEquals(new KvCache.Stats(1, 1, bytes, true), exact.stats());
            for (String result : List.of("hit", "miss")) {
                var reads = registry.get("quorate.client.cache.reads").tag("result", result);
                assertEquals(1, reads.counter().count());
            }
            String warning = "its keys take more than " + (bytes - 1) + " bytes";
            Await.until(
                    "the small one gives up",
                    () -> log.warnings().stream().anyMatch(its -> its.endsWith(warning)));
            assertFalse(hits(small, OLD));
        }
    }

    @Test
    void itServesOnlyWhileItsUserMayReadTheWholePrefix() throws Exception {
        root.put(key, OLD);
        List<Grant> whole = List.of(Grant.of(Right.READ, "default", Keys.prefix(prefix)));
        root.roles().add(name);
        root.roles().grant(name, whole);
        root.users().add(name, "a long password", List.of(name));
        var user = Credentials.apiKey(root.users().createKey(name, "key").secret());
        try (var client = builder().credentials(user).build();
                KvCache cache = serving(client, LONG)) {
            assertTrue(hits(cache, OLD));
            root.roles().grant(name, List.of(Grant.of(Right.READ, "default", Keys.of(key))));
            root.roles().revoke(name, whole);
            Await.until("the cache stops", () -> !cache.stats().isServing());
            var why =
                    assertThrows(
                            NotDoneException.class, () -> cache.get(Bytes.utf8(name + "/other")));
            assertEquals(Reason.PERMISSION_DENIED, why.reason());
            assertEquals(OLD, cache.get(key).kv().orElseThrow().value());
        }
    }
}
