package io.quorate.api.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.TestNodes;
import io.quorate.boot.exit.StartupException;
import io.quorate.client.Bytes;
import io.quorate.client.KeyContext;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.ListQuery;
import io.quorate.client.QuorumSettings;
import io.quorate.client.QuorumSettings.Conflict;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.core.command.ClusterVersion;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Which values the writes of a session replace in a quorum keyspace, at one whole node. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RingSessionWritesTest {

    private static final Bytes OLD = Bytes.utf8("old");
    private static final Bytes NEW = Bytes.utf8("new");
    private static final Bytes UNSEEN = Bytes.utf8("unseen");
    private static final AtomicInteger KEYS = new AtomicInteger();

    private static TestNodes nodes;
    private static KvClient client;

    private final Bytes key = Bytes.utf8("key" + KEYS.incrementAndGet() + "/");
    private final KvClient carts = keyspace(Conflict.SIBLINGS);

    /** The ways in which a session knows of a value that none of its contexts covers. */
    enum Gap {
        MERGE,
        IMPORT,
        EVICTION,
        RANGE,
        PAGES,
        COUNT,
        LIST,
        OLDER_CONTEXT,
        OVERLAPPING_WRITES
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, StartupException {
        nodes = new TestNodes(directory, 1);
        String address = nodes.start(1).addresses().clientListen().toString();
        var options = RequestOptions.defaults().withTimeout(Duration.ofMinutes(1));
        client = KvClient.builder().endpoints(List.of(address)).options(options).build();
        while (client.statusAsync(address).join().clusterVersion()
                < ClusterVersion.WITH_RING_TYPES) {}
        for (Conflict type : Conflict.values())
            client.keyspaces()
                    .createQuorum(
                            name(type), KeyspaceLimits.NONE, QuorumSettings.DEFAULT.with(type));
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    private static String name(Conflict type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static KvClient keyspace(Conflict type) {
        return client.keyspace(name(type));
    }

    /** A session that has written the key, and then has made or seen a newer value of it. */
    private Session after(Gap gap) {
        Session session = carts.session();
        KeyContext first = session.put(key, OLD).header().context();
        RangeQuery range = RangeQuery.prefix(key);
        switch (gap) {
            case MERGE -> {
                Session there = carts.session(session.token());
                there.resolve(key, _ -> NEW);
                session.merge(there.token());
            }
            case IMPORT -> {
                session.put(key, NEW);
                return carts.session(Token.parse(session.token().toString()));
            }
            case EVICTION -> {
                session.put(key, NEW);
                readOtherKeys(session, 1_024);
            }
            case RANGE -> {
                carts.put(key, NEW, first);
                assertEquals(1, session.range(range).kvs().size());
            }
            case PAGES -> {
                carts.put(key, NEW, first);
                try (var pages = session.pages(range)) {
                    assertEquals(1, pages.next().kvs().size());
                }
            }
            case COUNT -> {
                carts.put(key, NEW, first);
                assertEquals(1, session.count(range).count());
            }
            case LIST -> {
                carts.put(key, NEW, first);
                session.list(ListQuery.of(key));
            }
            case OLDER_CONTEXT -> {
                session.put(key, NEW);
                session.put(key, NEW, first);
            }
            case OVERLAPPING_WRITES ->
                    CompletableFuture.allOf(
                                    session.putAsync(key, NEW, first),
                                    session.putAsync(key, NEW, first))
                            .join();
        }
        return session;
    }

    private static void readOtherKeys(Session session, int count) {
        IntStream.range(0, count)
                .mapToObj(number -> session.getAsync(Bytes.utf8("other" + number)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void assertDeletesAll(Session session, KvClient keyspace) {
        assertTrue(session.delete(key).deleted());
        assertEquals(List.of(), keyspace.siblings(key).values());
        assertFalse(session.delete(key).deleted());
    }

    @ParameterizedTest
    @EnumSource
    void aDeleteRemovesAllThatTheSessionHasSeenOrWritten(Gap gap) {
        assertDeletesAll(after(gap), carts);
    }

    /** The context of that put covers only its own value. */
    @ParameterizedTest
    @EnumSource
    void aPutInBetweenHidesNothingFromTheDelete(Gap gap) {
        Session session = after(gap);
        session.put(key, OLD);
        assertDeletesAll(session, carts);
    }

    @ParameterizedTest
    @EnumSource
    void aPutNeverReplacesAValueThatTheSessionHasNotSeen(Gap gap) {
        Session session = after(gap);
        carts.put(key, UNSEEN);
        session.put(key, OLD);
        assertTrue(carts.siblings(key).values().containsAll(Set.of(UNSEEN, OLD)));
    }

    @ParameterizedTest
    @EnumSource
    void afterAReadOfTheKeyWritesReplaceExactlyWhatItShowed(Gap gap) {
        Session session = after(gap);
        session.siblings(key);
        carts.put(key, UNSEEN);
        session.put(key, OLD);
        assertEquals(List.of(UNSEEN, OLD), carts.siblings(key).values());
        assertTrue(session.delete(key).deleted());
        assertEquals(List.of(UNSEEN), carts.siblings(key).values());
    }

    @Test
    void aSessionRemembersItsLast1024Keys() {
        Session session = carts.session();
        session.put(key, OLD);
        readOtherKeys(session, 1_023);
        session.put(key, NEW);
        assertEquals(List.of(NEW), carts.siblings(key).values());
    }

    @Test
    void aDeleteLeavesAValueThatItHasNotSeenAndDoesNotCallTheKeyAbsent() {
        Session session = carts.session();
        KeyContext first = session.put(key, OLD).header().context();
        carts.put(key, UNSEEN, first);
        for (var result : List.of(session.delete(key), carts.delete(key, first))) {
            assertTrue(result.deleted());
            assertEquals(1, result.header().quorum().orElseThrow().values());
        }
        assertEquals(List.of(UNSEEN), carts.siblings(key).values());
    }

    @Test
    void aDeleteLeavesAnElementThatItHasNotSeenAndDoesNotCallTheSetAbsent() {
        KvClient sets = keyspace(Conflict.SET);
        Session session = sets.session();
        session.siblings(key);
        sets.addElement(key, UNSEEN);
        assertTrue(session.delete(key).deleted());
        assertEquals(List.of(UNSEEN), sets.siblings(key).values());
    }

    @Test
    void aNewSessionDeletesOnlyItsOwnValue() {
        carts.put(key, UNSEEN);
        Session session = carts.session();
        session.merge(Token.NONE);
        session.put(key, NEW);
        assertTrue(session.delete(key).deleted());
        assertEquals(List.of(UNSEEN), carts.siblings(key).values());
    }

    @ParameterizedTest
    @EnumSource
    void aDeleteFollowsAMergedSessionInEveryTypeOfKeyspace(Conflict type) {
        KvClient keyspace = keyspace(type);
        Session here = keyspace.session();
        here.siblings(key);
        Session there = keyspace.session(here.token());
        switch (type) {
            case SIBLINGS, LAST_WRITER_WINS -> there.put(key, NEW);
            case COUNTER -> there.increment(key, 5);
            case SET -> there.addElement(key, NEW);
        }
        here.merge(there.token());
        assertDeletesAll(here, keyspace);
    }
}
