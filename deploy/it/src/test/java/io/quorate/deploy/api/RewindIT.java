package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.RangeQuery;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** {@code kvctl rewind} on a real node. */
@Timeout(300)
@EmbeddedNodes
class RewindIT {

    private static LocalCluster cluster;
    private static KvClient client;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.started("rewind", 1);
        client = LongTimeoutClient.of(cluster.endpoints());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static ProgramResult kvctl(int code, String line) {
        return cluster.kvctl(code, line.split(" "));
    }

    private static KvClient create(String name, String options) {
        kvctl(0, "keyspace create " + name + options);
        return client.keyspace(name);
    }

    private static long put(KvClient keyspace, String key, String value) {
        return keyspace.put(Bytes.utf8(key), Bytes.utf8(value)).header().revision();
    }

    private static long putMany(KvClient keyspace, String prefix, int count, String value) {
        long revision = 0;
        for (int first = 0; first < count; first += 100) {
            Map<Bytes, Bytes> batch = new HashMap<>();
            for (int i = first; i < first + 100; i++)
                batch.put(Bytes.utf8(prefix + i), Bytes.utf8(value));
            revision = keyspace.txn(Txn.putAll(batch)).header().revision();
        }
        return revision;
    }

    private static Map<Bytes, Bytes> all(KvClient keyspace) {
        return keyspace.range(RangeQuery.prefix(Bytes.EMPTY)).kvs().stream()
                .collect(Collectors.toMap(KeyValue::key, KeyValue::value));
    }

    /** With --history-keep, the rewind's own writes bring this compaction about. */
    @Test
    void aCompactionAfterItsFirstWriteDoesNotStopIt() {
        KvClient app = create("outrun", " --group new");
        long good = putMany(app, "c/old/", 100, "good");
        Map<Bytes, Bytes> before = all(app);
        kvctl(0, "delete --keyspace outrun --prefix c/old/");
        long bad = putMany(app, "c/new/", 5_000, "bad");

        try (Watch watch = app.watch(WatchQuery.prefix(Bytes.utf8("c/new/")).from(bad + 1))) {
            var compaction =
                    CompletableFuture.runAsync(() -> {
                        WatchUpdate first = watch.next();
                        while (first.isMark()) first = watch.next();
                        kvctl(0, "compact --keyspace outrun " + first.revision());
                    });
            kvctl(0, "rewind --keyspace outrun --prefix c/ --to-revision " + good);
            compaction.join();
        }
        assertEquals(before, all(app));
    }

    @Test
    void itUndoesABadDeploymentAndCanBeUndone() {
        KvClient app = create("app", " --group new");
        put(app, "c/changed", "good");
        put(app, "c/deleted", "good");
        put(app, "c/expiring", "good");
        put(app, "c/same", "good");
        long good = put(app, "other", "old");
        put(app, "c/added", "bad");
        put(app, "c/changed", "bad");
        app.delete(Bytes.utf8("c/deleted"));
        Duration hour = Duration.ofHours(1);
        app.txn(
                Txn.when()
                        .then(
                                Txn.put(Bytes.utf8("c/expiring"), Bytes.utf8("good"), hour),
                                Txn.put(Bytes.utf8("c/lock"), Bytes.utf8("mine"), hour)));
        long same = put(app, "c/same", "good");
        long bad = put(app, "other", "new");
        Map<Bytes, Bytes> deployed = all(app);

        String rewind = "rewind --keyspace app --prefix c/ --to-revision ";
        assertEquals(
                """
                delete c/added
                put c/changed
                put c/deleted
                put c/expiring
                leased c/lock
                would rewind from revision 11 to 5: 3 keys put, 1 deleted, 1 left to their leases
                """,
                kvctl(0, rewind + good + " --dry-run").text());
        assertEquals(deployed, all(app));

        assertTrue(kvctl(0, rewind + good).err().contains("leased c/lock"));
        assertEquals(
                "c/changed=good c/deleted=good c/expiring=good c/lock=mine c/same=good other=new",
                app.range(RangeQuery.prefix(Bytes.EMPTY)).kvs().stream()
                        .map(kv ->
                                new String(kv.key().toArray(), UTF_8)
                                        + "="
                                        + new String(kv.value().toArray(), UTF_8))
                        .collect(Collectors.joining(" ")));
        assertEquals(0, app.get(Bytes.utf8("c/expiring")).kv().orElseThrow().lease());
        assertEquals(same, app.get(Bytes.utf8("c/same")).kv().orElseThrow().modRevision());

        kvctl(0, rewind + bad);
        assertEquals(deployed, all(app));
    }

    @Test
    void aFullKeyspaceGoesBackWithManyKeysAndTheLargestValues() {
        KvClient full = create("full", " --max-keys 1011");
        for (int i = 0; i < 11; i++) put(full, "large" + i, "g".repeat(Limits.VALUE_BYTES_MAX));
        put(full, "large0", "small");
        put(full, "large1", "small");
        long good = putMany(full, "a", 1_000, "good");
        Map<Bytes, Bytes> before = all(full);
        full.delete(Keys.prefix(Bytes.utf8("a")));
        putMany(full, "b", 1_000, "bad");
        for (int i = 0; i < 11; i++) put(full, "large" + i, "b".repeat(Limits.VALUE_BYTES_MAX));
        kvctl(0, "rewind --keyspace full --prefix= --to-revision " + good);
        assertTrue(before.equals(all(full)));
    }

    @Test
    void aKeyThatIsWrittenMeanwhileStays() {
        KvClient busy = create("busy", "");
        put(busy, "z", "old");
        long good = putMany(busy, "k", 1_000, "good");
        String[] words = ("rewind --keyspace busy --prefix= --to-revision " + good).split(" ");
        // Until a write has come between the start of a rewind and its last batch.
        Eventually.holds(() -> {
            putMany(busy, "k", 1_000, "bad");
            put(busy, "z", "new");
            var rewind =
                    CompletableFuture.supplyAsync(
                            () -> InProcessKvctl.kvctl(cluster.endpoints(), words));
            while (!rewind.isDone()) put(busy, "z", "new");
            ProgramResult ended = rewind.join();
            assertEquals(1, ended.exitCode(), ended::toString);
            assertTrue(ended.text().endsWith(" 1000 keys put, 0 deleted, 1 written by others\n"));
            assertTrue(ended.err().contains("conflict z"));
        });
    }

    @Test
    void whatCannotBeRewoundIsRefusedByItsCause() {
        long early = put(client, "k", "v");
        put(create("late", ""), "k", "v");
        assertRefused("late", early, "was created at revision");
        assertRefused("late", 1_000_000, "the newest revision is");
        create("ring", " --replication quorum --copies 1");
        assertRefused("ring", 1, "has no history");
        KvClient compacted = create("compacted", " --group new");
        put(compacted, "k", "old");
        kvctl(0, "compact --keyspace compacted " + put(compacted, "k", "new"));
        assertRefused("compacted", 1, "compacted away");
        assertEquals(Map.of(Bytes.utf8("k"), Bytes.utf8("new")), all(compacted));
        kvctl(2, "rewind --to-revision 1");
        kvctl(2, "rewind --prefix k --to-revision 0");
    }

    private static void assertRefused(String keyspace, long revision, String cause) {
        String line = "rewind --prefix k --keyspace " + keyspace + " --to-revision " + revision;
        ProgramResult refused = kvctl(1, line);
        assertTrue(refused.err().contains(cause), refused::toString);
    }
}
