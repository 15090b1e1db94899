package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.Kv;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.ListQuery;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Session;
import io.quorate.client.TenantSettings;
import io.quorate.client.Token;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.client.core.Guarantee;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingSupplier;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The consistency levels and session guarantees with the Java client, batched and not, in each kind
 * of keyspace. A member that is cut off from its peers has old data, and clients ask it first.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@EmbeddedNodes
class GuaranteesIT {

    private static final Bytes OLD = Bytes.utf8("old");
    private static final Bytes NEW = Bytes.utf8("new");
    private static final List<Batching> BATCHINGS = List.of(Batching.ALWAYS, Batching.NEVER);

    private enum Kind {
        FIRST_GROUP,
        OWN_GROUP,
        PLACED,
        PARTITIONED,
        QUORUM;

        String keyspace() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final List<Kind> ALL = List.of(Kind.values());
    private static final List<Kind> CONSENSUS = ALL.subList(0, ALL.size() - 1);

    private final Queue<KvClient> opened = new ConcurrentLinkedQueue<>();
    private final PartitionableCluster links = new PartitionableCluster("guarantees");
    private final LocalCluster cluster = links.cluster();
    private KvClient client;

    @BeforeAll
    void start() {
        links.start();
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
        for (Kind kind : ALL) repeatUntil(Reason.KEYSPACE_EXISTS, () -> create(kind));
        cluster.awaitReplicas(Kind.QUORUM.keyspace());
    }

    private void create(Kind kind) {
        var keyspaces = client.keyspaces();
        String name = kind.keyspace();
        var none = KeyspaceLimits.NONE;
        switch (kind) {
            case FIRST_GROUP -> keyspaces.create(name, none);
            case OWN_GROUP -> keyspaces.createInNewGroup(name, none, "paxos");
            case PLACED -> keyspaces.createPlaced(name, none, 3, "");
            case PARTITIONED ->
                    keyspaces.createPartitioned(name, none, 2, 1, TenantSettings.DEFAULT);
            case QUORUM -> keyspaces.createQuorum(name, none, QuorumSettings.of(3, 1, 2));
        }
    }

    @AfterEach
    void heal() {
        opened.forEach(KvClient::close);
        opened.clear();
        links.heal();
        cluster.nodes().forEach(KvdNode::awaitReady);
    }

    @AfterAll
    void stop() {
        client.close();
        links.close();
    }

    private KvClient open(Batching batching, String... members) {
        KvClient made =
                TestCertificates.clientBuilder()
                        .endpoints(
                                Stream.of(members)
                                        .map(id -> cluster.node(id).clientAddress())
                                        .toList())
                        .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                        .batching(batching)
                        .build();
        opened.add(made);
        return made;
    }

    /** A new client, which has not yet learned to avoid n3. */
    private KvClient nearN3(Batching batching, String keyspace) {
        return open(batching, "n3", "n1", "n2").keyspace(keyspace);
    }

    private void cutOffN3() {
        links.partition("n3", List.of("n1", "n2"));
    }

    private static KvClient at(KvClient store, Consistency level) {
        return store.with(store.options().withConsistency(level));
    }

    /** For calls that may be repeated, and whose outcome an election can leave unknown. */
    private static <T> T done(ThrowingSupplier<T> call) {
        return Eventually.get(() -> assertDoesNotThrow(call));
    }

    /** Repeats a change until it is refused as done already. */
    private static void repeatUntil(Reason reason, Executable change) {
        Eventually.holds(
                () -> assertEquals(reason, assertThrows(KvException.class, change).reason()));
    }

    private static List<Bytes> values(List<KeyValue> kvs) {
        return kvs.stream().map(KeyValue::value).distinct().toList();
    }

    private static List<Bytes> valuesOf(Kv store, Bytes key) {
        return store.siblings(key).values().stream().distinct().toList();
    }

    private void awaitAtN3(String keyspace, Bytes key, Bytes value) {
        KvClient local = at(open(Batching.NEVER, "n3").keyspace(keyspace), Consistency.EVENTUAL);
        Eventually.holds(() -> {
            var found = assertDoesNotThrow(() -> local.siblings(key));
            assertEquals("n3", found.header().node());
            assertEquals(Set.of(value), Set.copyOf(found.values()));
        });
    }

    /** Runs the checks side by side, because most of them wait for a member. */
    private static <T> void forAll(List<T> cases, Consumer<T> check) {
        List<Executable> ends = new ArrayList<>();
        for (T each : cases) {
            var end =
                    CompletableFuture.runAsync(() -> check.accept(each), Thread.ofVirtual()::start);
            ends.add(() -> assertDoesNotThrow(end::join, each::toString));
        }
        assertAll(ends);
    }

    @Test
    void aMemberThatIsCutOffShowsOldDataOnlyToEventualReads() {
        Bytes changed = Bytes.utf8("cut/changed");
        Bytes added = Bytes.utf8("cut/new");
        KvClient atAllReplicas = client.with(client.options().withQuorum(QuorumOptions.of(3, 3)));
        var caches = new TreeMap<Kind, KvCache>();
        for (Kind kind : ALL) {
            KvClient writer = kind == Kind.QUORUM ? atAllReplicas : client;
            done(() -> writer.keyspace(kind.keyspace()).resolve(changed, _ -> OLD));
            awaitAtN3(kind.keyspace(), changed, OLD);
            if (kind == Kind.QUORUM) continue;
            KvClient near = nearN3(Batching.BY_LOAD, kind.keyspace());
            caches.put(kind, near.cache(Bytes.utf8("cut/"), KvCache.STALENESS_MAX, 1 << 20));
            Eventually.holds(() -> assertTrue(caches.get(kind).stats().isServing()));
        }
        cutOffN3();
        KvClient majority = open(Batching.BY_LOAD, "n1", "n2");
        forAll(
                ALL,
                kind -> {
                    String name = kind.keyspace();
                    Session writer = majority.keyspace(name).session();
                    done(() -> writer.resolve(added, _ -> NEW));
                    long revision =
                            done(() -> writer.resolve(changed, _ -> NEW)).header().revision();
                    Session reader = majority.keyspace(name).session();
                    Eventually.holds(() -> assertEquals(List.of(NEW), valuesOf(reader, changed)));
                    Eventually.holds(() -> assertEquals(List.of(NEW), valuesOf(reader, added)));
                    awaitAtN3(name, changed, OLD);
                    checkSession(name, writer.token(), Guarantee.READ_YOUR_WRITES);
                    checkSession(name, reader.token(), Guarantee.MONOTONIC_READS);
                    if (kind == Kind.QUORUM) return;
                    var cached = caches.get(kind).in(client.session(writer.token())).get(changed);
                    assertEquals(NEW, cached.kv().orElseThrow().value());
                    checkLevels(name, changed, revision);
                });
    }

    /** Every kind of read of a session that another client has begun. */
    private void checkSession(String keyspace, Token token, Guarantee guarantee) {
        Bytes prefix = Bytes.utf8("cut/");
        RangeQuery range = RangeQuery.prefix(prefix);
        Map<String, Consumer<Session>> reads =
                Map.of(
                        "get",
                        its -> assertEquals(List.of(NEW), valuesOf(its, Bytes.utf8("cut/changed"))),
                        "range",
                        its -> assertEquals(List.of(NEW), values(its.range(range).kvs())),
                        "pages",
                        its -> {
                            try (RangePages pages = its.pages(range)) {
                                assertEquals(List.of(NEW), values(pages.next().kvs()));
                            }
                        },
                        "count of all partitions",
                        its -> {
                            var all = RangeQuery.prefix(Bytes.utf8("cut"));
                            assertEquals(2, its.count(all).count());
                        },
                        "list",
                        its -> assertEquals(2, its.list(ListQuery.of(prefix)).entries().size()));
        Function<KvClient, Session> resumed =
                near -> near.session(Token.parse(token.toString())).with(Set.of(guarantee));
        forAll(
                List.copyOf(reads.keySet()),
                read -> reads.get(read).accept(resumed.apply(nearN3(Batching.ALWAYS, keyspace))));
    }

    /** The write is older than the bound, because the sessions have waited for n3 meanwhile. */
    private void checkLevels(String keyspace, Bytes key, long revision) {
        List<Consistency> levels =
                List.of(
                        Consistency.LINEARIZABLE,
                        Consistency.bounded(Duration.ofMillis(1)),
                        Consistency.atRevision(revision));
        List<KvClient> stores = new ArrayList<>();
        for (Batching batching : BATCHINGS)
            levels.forEach(level -> stores.add(at(nearN3(batching, keyspace), level)));
        forAll(stores, store -> assertEquals(NEW, store.get(key).kv().orElseThrow().value()));
    }

    /** The reader still knows the old group, and so does n3. */
    @Test
    void aResumedSessionFindsItsWriteInAKeyspaceThatWasCreatedAgain() {
        Bytes key = Bytes.utf8("key");
        var readers = new TreeMap<String, KvClient>();
        for (String name : List.of("into-first-group", "into-own-group")) {
            KvClient store = GroupKeyspaces.create(client, name);
            done(() -> store.put(key, OLD));
            awaitAtN3(name, key, OLD);
            readers.put(name, nearN3(Batching.BY_LOAD, name));
            readers.get(name).session().get(key);
        }
        cutOffN3();
        KvClient majority = open(Batching.BY_LOAD, "n1", "n2");
        forAll(
                List.copyOf(readers.keySet()),
                name -> {
                    repeatUntil(Reason.KEYSPACE_NOT_FOUND, () -> majority.keyspaces().delete(name));
                    if (name.equals("into-own-group")) GroupKeyspaces.create(majority, name);
                    else
                        repeatUntil(
                                Reason.KEYSPACE_EXISTS,
                                () -> majority.keyspaces().create(name, KeyspaceLimits.NONE));
                    Session writer = majority.keyspace(name).session();
                    done(() -> writer.put(key, NEW));
                    Session resumed = readers.get(name).session(writer.token());
                    assertEquals(List.of(NEW), valuesOf(resumed, key));
                });
    }

    @Test
    void anyMemberTakesAnyRequest() {
        forAll(
                CONSENSUS,
                kind -> {
                    for (KvdNode node : cluster.nodes()) {
                        for (Batching batching : BATCHINGS)
                            checkCalls(open(batching, node.id()).keyspace(kind.keyspace()));
                    }
                });
    }

    private static void checkCalls(KvClient store) {
        Bytes key = Bytes.utf8("any/key");
        KvClient once = store.exactlyOnce();
        long first = once.put(key, OLD).header().revision();
        Txn swap = Txn.when(Compare.unchangedSince(key, first)).then(Txn.put(key, NEW));
        assertTrue(once.txn(swap).succeeded());
        assertFalse(once.txn(swap).succeeded(), "a compare-and-swap after a later write");
        assertEquals(List.of(NEW), valuesOf(store, key));
        assertEquals(List.of(OLD), valuesOf(at(store, Consistency.atRevision(first)), key));
        assertTrue(once.delete(key).deleted());
    }

    /** The range is larger than what a client and a member send ahead. */
    @Test
    void allPagesOfARangeShowOneRevisionAtEveryLevel() {
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        Bytes last = Bytes.utf8("pages/last");
        KvClient store = client.keyspace(Kind.OWN_GROUP.keyspace());
        for (int i = 0; i < 6; i++) {
            Bytes key = Bytes.utf8("pages/" + i);
            done(() -> store.put(key, large));
        }
        long revision = done(() -> store.put(last, OLD)).header().revision();
        awaitAtN3(Kind.OWN_GROUP.keyspace(), last, OLD);
        KvClient near = open(Batching.BY_LOAD, "n3").keyspace(Kind.OWN_GROUP.keyspace());
        List<RangePages> begun =
                Stream.<Kv>of(
                                near,
                                near.session(),
                                at(near, Consistency.bounded(Duration.ofHours(1))),
                                at(near, Consistency.EVENTUAL),
                                at(near, Consistency.atRevision(revision)))
                        .map(its -> its.pages(RangeQuery.prefix(Bytes.utf8("pages/"))))
                        .toList();
        begun.forEach(pages -> assertFalse(pages.next().last()));
        done(() -> store.put(last, NEW));
        awaitAtN3(Kind.OWN_GROUP.keyspace(), last, NEW);
        for (RangePages pages : begun) {
            List<KeyValue> rest = new ArrayList<>();
            pages.forEachRemaining(page -> rest.addAll(page.kvs()));
            assertEquals(OLD, rest.getLast().value());
        }
    }

    @Test
    void aLeaseNeverExpiresEarlyAndEveryMemberRemovesItsKeyAtOneRevision() {
        Bytes key = Bytes.utf8("lease/key");
        Duration ttl = Duration.ofSeconds(1);
        forAll(
                CONSENSUS,
                kind -> {
                    KvClient store = client.keyspace(kind.keyspace()).exactlyOnce();
                    long sentNanos = System.nanoTime();
                    long put = store.put(key, OLD, ttl).header().revision();
                    List<Long> removals = new ArrayList<>();
                    for (KvdNode node : cluster.nodes()) {
                        KvClient near = open(Batching.BY_LOAD, node.id()).keyspace(kind.keyspace());
                        try (Watch watch = near.watch(WatchQuery.key(key).from(put + 1))) {
                            WatchUpdate update = watch.next();
                            while (update.isMark()) update = watch.next();
                            assertTrue(System.nanoTime() - sentNanos >= ttl.toNanos());
                            removals.add(update.revision());
                        }
                    }
                    assertEquals(1, Set.copyOf(removals).size(), removals::toString);
                });
    }

    @Test
    void aSessionsWriteInARingWaitsForWhatItMustFollow() {
        String name = Kind.QUORUM.keyspace();
        Bytes key = Bytes.utf8("follow");
        cutOffN3();
        KvClient majority = open(Batching.BY_LOAD, "n1", "n2").keyspace(name);
        Session writer = majority.session();
        done(() -> writer.resolve(key, _ -> NEW));
        Session reader = majority.session();
        Eventually.holds(() -> assertEquals(List.of(NEW), valuesOf(reader, key)));
        forAll(
                List.of(
                        Map.entry(writer, Guarantee.MONOTONIC_WRITES),
                        Map.entry(reader, Guarantee.WRITES_FOLLOW_READS)),
                each -> {
                    KvClient near = nearN3(Batching.ALWAYS, name);
                    Session resumed =
                            near.with(near.options().withQuorum(QuorumOptions.of(1, 1)))
                                    .session(each.getKey().token())
                                    .with(Set.of(each.getValue()));
                    var receipt = done(() -> resumed.put(key, OLD)).header().quorum().orElseThrow();
                    assertFalse(receipt.replicas().contains("n3"), receipt::toString);
                });
    }
}
