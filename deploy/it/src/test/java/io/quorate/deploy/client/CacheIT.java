package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeResult;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;
import io.quorate.client.core.Guarantee;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The cache of the Java client on a real node, which it reaches through a proxy. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
@EmbeddedNodes
class CacheIT {

    private static final Duration BOUND = KvCache.STALENESS_MIN;
    private static final Bytes PREFIX = Bytes.utf8("p/");
    private static final Bytes KEY = Bytes.utf8("p/key");

    private LocalCluster cluster;
    private KvClient client;
    private int keyspaces;

    @BeforeAll
    void start() {
        cluster = LocalCluster.started("cache", 1);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    private String newKeyspace() {
        String name = "k" + ++keyspaces;
        GroupKeyspaces.create(client, name);
        return name;
    }

    private static KvCache serving(KvClient of, Duration bound) {
        KvCache cache = of.cache(PREFIX, bound, 1 << 20);
        Eventually.holds(() -> assertTrue(cache.stats().isServing()));
        return cache;
    }

    private static Bytes number(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    private static long number(GetResult found) {
        return found.kv().map(kv -> Long.parseLong(kv.value().text().orElseThrow())).orElse(0L);
    }

    private static <T> T hit(KvCache cache, Supplier<T> read) {
        long hits = cache.stats().hits();
        T result = read.get();
        assertEquals(hits + 1, cache.stats().hits());
        return result;
    }

    @Test
    void hitsEqualTheReadsOfTheClusterAndOtherReadsGoThere() {
        KvClient store = client.keyspace(newKeyspace());
        for (String key : List.of("o", "p/", "p/1", "p/2", "p/3", "p0"))
            store.put(Bytes.utf8(key), number(1));
        try (KvCache cache = serving(store, Duration.ofHours(1))) {
            store.put(KEY, number(2));
            store.delete(Bytes.utf8("p/2"));
            RangeQuery all = RangeQuery.prefix(PREFIX);
            for (RangeQuery query :
                    List.of(
                            all,
                            all.limitedTo(2),
                            all.limitedTo(4),
                            all.reversed().limitedTo(1),
                            all.keysOnly(),
                            RangeQuery.between(Bytes.utf8("p/1"), Bytes.utf8("p/3")))) {
                RangeResult expected = store.range(query);
                Eventually.holds(() -> {
                    RangeResult found = hit(cache, () -> cache.range(query));
                    assertEquals(
                            List.of(expected.kvs(), expected.more()),
                            List.of(found.kvs(), found.more()),
                            query::toString);
                });
            }
            assertEquals(0, number(hit(cache, () -> cache.get(Bytes.utf8("p/absent")))));

            assertEquals(1, number(cache.get(Bytes.utf8("p0"))));
            assertEquals(6, cache.range(RangeQuery.prefix(Bytes.EMPTY)).kvs().size());
            assertEquals(
                    KEY,
                    cache.range(
                                    all.sortedBy(
                                            RangeQuery.SortBy.VALUE,
                                            RangeQuery.Direction.DESCENDING))
                            .kvs()
                            .getFirst()
                            .key());
            assertEquals(3, cache.stats().misses());
            RangeQuery tooLong = RangeQuery.between(PREFIX, Bytes.utf8("p/" + "x".repeat(9_000)));
            assertThrows(NotDoneException.class, () -> cache.range(tooLong));
        }
    }

    @Test
    void aClosedCacheHasNoHits() {
        KvCache cache = serving(client, Duration.ofHours(1));
        cache.close();
        cache.get(KEY);
        assertEquals(0, cache.stats().hits());
    }

    @Test
    void aSessionReadsItsWritesAndWhatItHasSeenElsewhere() {
        KvClient store = client.keyspace(newKeyspace());
        try (KvCache cache = serving(store, Duration.ofHours(1))) {
            Session session = store.session();
            for (int i = 1; i <= 200; i++) {
                cache.session().put(KEY, number(2L * i));
                assertEquals(2L * i, number(cache.get(KEY)));
                store.put(KEY, number(2L * i + 1));
                assertEquals(number(session.get(KEY)), number(cache.in(session).get(KEY)));
            }
            Session reader = store.session();
            GetResult found = Eventually.get(() -> hit(cache, () -> cache.in(reader).get(KEY)));
            assertEquals(
                    found.header().revision(),
                    reader.token()
                            .floors()
                            .demand(found.header().group(), Set.of(Guarantee.MONOTONIC_READS)));
        }
    }

    @Test
    void aMissDoesNotLiftItsSessionAboveTheCache() {
        KvClient store = client.keyspace(newKeyspace());
        Bytes outside = Bytes.utf8("outside");
        store.put(outside, number(1));
        try (KvCache cache = serving(store, Duration.ofHours(1))) {
            store.put(outside, number(2));
            assertEquals(1, number(cache.get(outside)));
            hit(cache, () -> cache.get(KEY));

            long written = cache.session().put(outside, number(3)).header().revision();
            store.put(outside, number(4));
            assertEquals(written, cache.get(KEY).header().revision());
        }
    }

    @Test
    void aCacheThatIsCutOffServesNothingOlderThanItsBoundAndComesBack() {
        String name = newKeyspace();
        try (var proxy = TcpProxy.to(cluster.endpoints());
                var far = LongTimeoutClient.of(proxy.address());
                KvCache cache =
                        serving(
                                far.with(far.options().withTimeout(Duration.ofSeconds(2)))
                                        .keyspace(name),
                                BOUND)) {
            proxy.hold();
            client.keyspace(name).put(KEY, number(1));
            Polling.sleep(BOUND);
            try {
                assertEquals(1, number(cache.get(KEY)));
            } catch (NotDoneException cutOff) {
                assertFalse(cache.stats().isServing());
            }

            proxy.release();
            Eventually.holds(() -> assertTrue(cache.stats().isServing()));
            assertEquals(1, number(Eventually.get(() -> hit(cache, () -> cache.get(KEY)))));
        }
    }

    /** The second cluster has the id, the epoch, the node and the revisions of the first. */
    @Test
    void itForgetsWhatASecondRestoreOfOneBackupHasLost(@TempDir Path directory) {
        String backup = directory.resolve("backup.qs").toString();
        cluster.kvctl(0, "snapshot", "save", backup);
        try (var twice = LocalCluster.of("cache-restored-twice", 1);
                var writer = LongTimeoutClient.of(twice.endpoints());
                var proxy = TcpProxy.to(twice.endpoints());
                var far = LongTimeoutClient.of(proxy.address())) {
            KvdNode node = twice.nodes().getFirst();
            twice.start(node, "--restore-from", backup);
            node.awaitReady();
            writer.put(KEY, number(1));
            try (KvCache cache = serving(far, BOUND)) {
                assertEquals(1, number(cache.get(KEY)));
                proxy.hold();
                node.kill();
                node.awaitEnd();
                node.wipe();
                twice.start(node, "--restore-from", backup);
                node.awaitReady();
                Eventually.holds(() -> assertDoesNotThrow(() -> writer.put(KEY, number(2))));
                proxy.release();
                Eventually.holds(() -> assertEquals(2, number(hit(cache, () -> cache.get(KEY)))));
            }
        }
    }

    @Test
    void itFollowsAKeyspaceThatIsCreatedAgain() {
        String name = newKeyspace();
        KvClient store = client.keyspace(name);
        store.put(KEY, number(1));
        try (KvCache cache = serving(store, BOUND)) {
            for (long value = 2; value <= 3; value++) {
                client.keyspaces().delete(name);
                client.keyspaces().create(name, KeyspaceLimits.NONE);
                Session session = store.session();
                session.put(KEY, number(value));
                assertEquals(value, number(cache.in(session).get(KEY)));

                long expected = value;
                Eventually.holds(
                        () -> assertEquals(expected, number(hit(cache, () -> cache.get(KEY)))));
            }
        }
    }

    @Test
    void itsOwnSessionBeginsAnewInAnotherCluster() {
        try (KvCache cache = serving(client, BOUND)) {
            Token foreign = Token.of(Floors.NONE.afterRead(new Floors.Place(1, 7, 1)));
            cache.session().merge(foreign);
            Eventually.holds(() -> assertTrue(cache.session().token().floors().isNone()));
            cache.session().put(KEY, number(1));
            assertEquals(1, number(Eventually.get(() -> hit(cache, () -> cache.get(KEY)))));
        }
    }

    @Test
    void keysThatOutgrowItAreReadFromTheCluster() {
        KvClient store = client.keyspace(newKeyspace());
        try (KvCache cache = serving(store, BOUND)) {
            store.put(KEY, Bytes.wrap(new byte[1 << 20]));
            Eventually.holds(() -> assertTrue(cache.get(KEY).kv().isPresent()));
            Eventually.holds(() -> assertEquals(0, cache.stats().bytes()));
            assertEquals(1 << 20, cache.get(KEY).kv().orElseThrow().value().size());
            assertFalse(cache.stats().isServing());
        }
    }

    private static void assertRefused(Reason reason, Executable cache) {
        assertEquals(reason, assertThrows(NotDoneException.class, cache).reason());
    }

    @Test
    void wrongCachesAreRefused() {
        client.keyspaces().createQuorum("ring", KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
        assertRefused(Reason.UNSUPPORTED, () -> client.keyspace("ring").cache(PREFIX, BOUND, 1));
        assertRefused(
                Reason.KEYSPACE_NOT_FOUND, () -> client.keyspace("none").cache(PREFIX, BOUND, 1));
        assertRefused(Reason.INVALID, () -> client.cache(PREFIX, BOUND.minusMillis(1), 1));
        assertRefused(Reason.INVALID, () -> client.cache(PREFIX, BOUND, 0));
    }
}
