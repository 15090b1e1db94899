package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Fence;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** kvctl's conditions, counters and many keys against a real node. kvctl runs in this process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@EmbeddedNodes
class KeyCommandsIT {

    private LocalCluster cluster;
    private KvClient client;

    @BeforeAll
    void start() {
        cluster = LocalCluster.started("key-commands", 1);
        client = LongTimeoutClient.of(cluster.endpoints());
        assertEquals(2, kvctl(1, "get none yet").lines().count(), "at revision 0");
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    private String kvctl(int code, String line) {
        return kvctl(code, line, "");
    }

    /** Returns standard output, and then standard error. */
    private String kvctl(int code, String line, String input) {
        var variables = Map.of("KVCTL_ENDPOINTS", cluster.endpoints());
        ProgramResult ended =
                InProcessKvctl.kvctl(variables, input, new StringWriter(), line.split(" "));
        return ended.expect(code).text() + ended.err();
    }

    private KeyValue stored(String key) {
        return client.get(Bytes.utf8(key)).kv().orElseThrow();
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aPutStoresOnlyIfItsConditionHolds() {
        assertHas("does not exist", kvctl(6, "put --if-revision 1 owner me"));
        kvctl(0, "put --if-absent --ttl 1h owner me");
        assertNotEquals(0, stored("owner").lease());
        long revision = stored("owner").modRevision();
        assertHas("revision " + revision + " wrote", kvctl(6, "put --if-absent owner you"));
        assertHas("\nme\n", kvctl(0, "put --prev owner her --if-revision " + revision));
        kvctl(6, "put owner him --if-revision " + revision);
        assertEquals("her\n", kvctl(0, "get owner"));
    }

    @Test
    void severalKeysAreReadAtOneRevisionAndDeletedTogether() {
        kvctl(0, "put --file -", "a\t1\nb\t2\n");
        long revision = stored("a").modRevision();
        assertEquals("b\t2\na\t1\n", kvctl(0, "get b a"));
        assertHas("a\t1\nb\t2\nkvctl get: not found: there is no key 'c'", kvctl(1, "get a c b"));
        assertHas("deleted 2 keys", kvctl(0, "delete a c b a"));
        kvctl(1, "delete a b");
        assertEquals("a\t1\nb\t2\n", kvctl(0, "get a b --revision " + revision));
    }

    @Test
    void putReadsWhatRangePrintsAndChecksAllLinesFirst() {
        String pairs = "f/\\x09\\xff\t\\x0a\\x5c\nf/empty\t\nf/größe\ta b\n";
        assertHas("line 4: a tab", kvctl(2, "put --file -", pairs + "f/x y"));
        assertHas("line 4: \\x is not", kvctl(2, "put --file -", pairs + "f/x\t\\x1"));
        assertEquals("", kvctl(0, "range --prefix f/"));
        kvctl(0, "put --file -", "\uFEFFf/empty\tfirst\r\n" + pairs);
        assertEquals(pairs, kvctl(0, "range --prefix f/"));
    }

    @ParameterizedTest
    @CsvSource({"300, 1", "17, 1048576"})
    void whatIsTooMuchForOneChangeIsDoneInParts(int count, int valueBytes) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> "many/" + i).toList();
        String rest = "\t" + "v".repeat(valueBytes) + "\n";
        assertHas("stored " + count, kvctl(0, "put --file -", String.join(rest, keys) + rest));
        kvctl(1, "delete --atomic " + String.join(" ", keys));
        assertHas("deleted " + count, kvctl(0, "delete " + String.join(" ", keys)));
    }

    @Test
    void aFileThatIsStoredInPartSaysHowFarItCame() {
        kvctl(0, "keyspace create small --max-keys 2");
        String said = kvctl(4, "put --keyspace small --file -", "a\t1\nb\t1\na\t2\nc\t1\n");
        assertHas("the first 2 pairs are stored", said);
    }

    @Test
    void callersAtOnceLoseNoAddition() {
        try (var threads = Executors.newFixedThreadPool(6)) {
            for (int i = 0; i < 18; i++) threads.execute(() -> kvctl(0, "incr visits"));
        }
        assertEquals("-2\n", kvctl(0, "incr visits -20"));
        assertHas("does not fit", kvctl(1, "incr visits " + Long.MIN_VALUE));
        kvctl(0, "put visits many");
        assertHas("not a whole number", kvctl(1, "incr visits"));
    }

    @Test
    void aCounterKeepsItsLeaseOrItsTimeToLive() {
        long lease = client.leases().grant(Duration.ofHours(1)).lease();
        kvctl(0, "put count 1 --lease " + lease);
        kvctl(0, "incr count");
        assertEquals(lease, stored("count").lease());
        kvctl(0, "put --ttl 1h count 5");
        assertEquals("6\n", kvctl(0, "incr count"));
        assertTrue(client.leases().timeToLive(stored("count").lease()).left().toMinutes() > 50);
        kvctl(0, "put --ttl 1s count 5");
        cluster.node("n1")
                .await(
                        Duration.ofMinutes(1),
                        "lets a busy counter expire",
                        () -> kvctl(0, "incr count").equals("1\n"));
    }

    @Test
    void aWatchBehindACompactionNeedsToCoalesce() {
        kvctl(0, "put old 1");
        kvctl(0, "put old 2");
        kvctl(0, "compact " + stored("old").modRevision());
        kvctl(1, "watch old --from 1 --count 1");
        var watch =
                CompletableFuture.supplyAsync(
                        () -> kvctl(0, "watch old --from 1 --count 1 --coalesce"));
        while (!watch.isDone()) kvctl(0, "incr old");
        assertHas("\tRESET\n", watch.join());
    }

    @Test
    void aStaleFenceStopsAnAddition() {
        kvctl(1, "incr guarded --fence " + new Fence("", Bytes.utf8("gone/1"), 1));
        kvctl(1, "get guarded");
    }
}
