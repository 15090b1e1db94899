package io.quorate.deploy.partition;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;

import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.Partitioning;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Token;
import io.quorate.deploy.etcd.EtcdClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A partitioned keyspace on real nodes, through kvctl and HTTP. Most calls are forwarded. */
@Timeout(600)
@EmbeddedNodes
class PartitionsIT {

    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.EMPTY);

    private static LocalCluster cluster;
    private static KvClient client;

    /** It has four partitions, and a depth of 2. Each test has keys of its own. */
    private static KvClient users;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("partitions", 3);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
        users = create("users", "--partitions 4 --partition-depth 2 --copies 1");
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster) {
            client.close();
        }
    }

    private static KvClient create(String name, String options) {
        kvctl("keyspace create " + name + " " + options);
        return client.keyspace(name);
    }

    private static String kvctl(String line) {
        return cluster.kvctl(0, line.split(" ", -1)).text();
    }

    private static void assertRefused(String words, String line) {
        ProgramResult ended = InProcessKvctl.kvctl(cluster.endpoints(), line.split(" ", -1));
        assertTrue(ended.exitCode() != 0 && ended.err().contains(words), ended::toString);
    }

    /** Puts twelve keys below a prefix, which lie in all partitions of {@link #users}. */
    private static List<Bytes> fill(Kv store, String prefix) {
        List<Bytes> keys = IntStream.range(10, 22).mapToObj(i -> utf8(prefix + i)).toList();
        keys.forEach(key -> store.put(key, key));
        assertEquals(4, keys.stream().map(partitions("users")::of).distinct().count());
        return keys;
    }

    private static Partitioning partitions(String keyspace) {
        return client.keyspaces().partitioning(keyspace).orElseThrow();
    }

    private static List<Bytes> keys(Kv store, RangeQuery query) {
        return store.range(query).kvs().stream().map(KeyValue::key).toList();
    }

    @Test
    void aWatchGoesOnAfterAToken() {
        Token listed;
        try (RangePages pages = users.pages(RangeQuery.prefix(utf8("watch/")))) {
            pages.forEachRemaining(page -> assertEquals(List.of(), page.kvs()));
            listed = pages.token().orElseThrow();
        }
        fill(users, "watch/");
        assertEquals(
                12,
                kvctl("watch --keyspace users --prefix watch/ --count 12 --after " + listed)
                        .lines()
                        .count());
    }

    @Test
    void callsWithoutKeysTakeAPartitionKey() {
        kvctl("lease grant 1h --id 77 --keyspace users --partition-key lease/21");
        users.put(utf8("lease/21/owner"), Bytes.EMPTY, 77);
        assertRefused("--partition-key", "lease revoke 77 --keyspace users");
        for (String command :
                List.of(
                        "lease keep-alive --once 77",
                        "lease ttl 77",
                        "lease list",
                        "lease revoke 77"))
            kvctl(command + " --keyspace users --partition-key lease/21");
        kvctl("compact 1 --keyspace users --partition-key lease/21");
        assertEquals(List.of(), keys(users, RangeQuery.prefix(utf8("lease/"))));
    }

    @Test
    void anExportIsImportedWithAnotherNumberOfPartitions(@TempDir Path directory) {
        KvClient from = create("from", "--partitions 3 --copies 1");
        KvClient to = create("to", "--partitions 2 --copies 1");
        List<Bytes> keys = fill(from, "move/");
        from.put(keys.getFirst(), keys.getFirst(), Duration.ofHours(1));
        Path file = directory.resolve("keys.jsonl");
        kvctl("export --keyspace from " + file);
        kvctl("import --keyspace to " + file);
        assertEquals(keys, to.range(ALL).kvs().stream().map(KeyValue::value).toList());
        assertEquals(12, client.keyspaces().describe("to").keyspace().keys());
        assertRefused("kvctl export", "keyspace save from " + directory.resolve("saved"));
    }

    @Test
    void leasesWithOneIdInTwoPartitionsStayApartInAnExport(@TempDir Path directory) {
        List<Bytes> keys = fill(users, "twin/");
        Bytes brief = keys.getFirst();
        Partitioning partitions = partitions("users");
        Bytes lasting =
                keys.stream()
                        .filter(key -> partitions.of(key) != partitions.of(brief))
                        .findFirst()
                        .orElseThrow();
        users.partitionOf(brief).leases().grant(88, Duration.ofHours(1));
        users.partitionOf(lasting).leases().grant(88, Duration.ofHours(20));
        users.put(brief, brief, 88);
        users.put(lasting, lasting, 88);
        Path file = directory.resolve("keys.jsonl");
        kvctl("export --keyspace users --prefix twin/ " + file);
        kvctl("import " + file);
        long lease = client.get(lasting).kv().orElseThrow().lease();
        assertTrue(client.leases().timeToLive(lease).left().toHours() > 1);
    }

    @Test
    void aBackupIsConfirmedByEachPartition(@TempDir Path directory) {
        KvClient uneven = create("uneven", "--partitions 2 --copies 1");
        // This is the key that a backup reads to confirm the revision of group 1.
        uneven.put(utf8("any"), Bytes.EMPTY);
        kvctl("snapshot save --up-to-date " + directory.resolve("all.qs"));
    }

    @Test
    void severalKeysOfOnePartitionAreReadAtOneRevision() {
        fill(users, "several/");
        users.put(utf8("several/10/more"), Bytes.EMPTY);
        String read = kvctl("get --keyspace users -o json several/10 several/10/more");
        assertTrue(read.contains("at_revision"), read);
        assertRefused(
                "revisions of its own",
                "get --keyspace users --revision 1 several/10 several/11 several/12 several/13");
    }

    @Test
    void aRangeThatIsTooLargeInOnePartitionIsDeletedInParts(@TempDir Path directory) {
        KvClient large = create("large", "--partitions 2 --partition-depth 1 --copies 1");
        assertEquals(0, partitions("large").of(utf8("a")));
        assertEquals(1, partitions("large").of(utf8("c")));
        large.put(utf8("a/small"), Bytes.EMPTY);
        for (int i = 0; i < 3; i++) large.put(utf8("c/" + i), Bytes.copyOf(new byte[1 << 20]));
        Path session = directory.resolve("session");
        assertEquals(
                "deleted 4 keys\n",
                kvctl("delete --keyspace large --prefix= --session " + session));
        assertEquals(List.of(), keys(large, ALL));
        assertEquals(3, kvctl("session show " + session).split("in group", -1).length);
    }

    @Test
    void groupCommandsTakeTheKeyspaceOrNameItsGroups() {
        assertEquals(4, kvctl("group set-copies users 1").lines().count());
        assertRefused("name one of its groups", "group describe users");
    }

    @Test
    void describeNamesAPartitionThatIsFarLargerThanTheOthers() {
        KvClient skewed =
                create("skewed", "--partitions 2 --partition-depth 1 --copies 1 --max-keys 100");
        for (int i = 0; i < 4; i++) skewed.put(utf8("big/" + i), Bytes.copyOf(new byte[300_000]));
        ProgramResult described = cluster.kvctl(0, "keyspace", "describe", "skewed");
        String warning = "partition " + partitions("skewed").of(utf8("big")) + " has 100 percent";
        assertTrue((described.text() + described.err()).contains(warning), described::toString);
        kvctl("keyspace alter skewed --max-keys 8");
        assertEquals(8, client.keyspaces().describe("skewed").keyspace().keysMax());
        assertThrows(NotDoneException.class, () -> skewed.put(utf8("big/4"), Bytes.EMPTY));
    }

    @Test
    void aDeletedKeyspaceLeavesNoGroupAndItsNameIsFree() {
        fill(create("gone", "--partitions 3"), "gone/");
        kvctl("keyspace delete gone");
        Eventually.holds(() ->
                assertTrue(
                        client.placement().status().groups().stream()
                                .noneMatch(group -> group.keyspace().equals("gone"))));
        KvClient again = create("gone", "--partitions 2 --copies 1");
        assertEquals(List.of(), keys(again, ALL));
        assertEquals(fill(again, "gone/"), keys(again, ALL));
    }

    @Test
    void whatNeedsOneOrderOfRevisionsIsRefused() {
        assertRefused("128", "keyspace create many --partitions 129");
        assertRefused("room for only", "keyspace create many --partitions 128");
        assertRefused("--partitions", "keyspace create many --partition-depth 1");
        assertRefused("not", "keyspace describe many");
        assertRefused("partition", "range --keyspace users --prefix a --revision 1");
        assertRefused("partition", "rewind --keyspace users --prefix a --to-revision 1");
    }

    @Test
    void httpServesKeysRangesAndWatches() throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            String token =
                    JsonParser.parseString(
                                    http.send(
                                                    get("/v1/range/users?prefix=http/"),
                                                    HttpResponse.BodyHandlers.ofString())
                                            .body())
                            .getAsJsonObject()
                            .get("token")
                            .getAsString();
            fill(users, "http/");
            for (String prefix : List.of("http/", "http/10/")) {
                var then = get("/v1/range/users?prefix=" + prefix + "&token=" + token);
                var page = http.send(then, HttpResponse.BodyHandlers.ofString());
                assertEquals(200, page.statusCode(), page::body);
                assertFalse(page.body().contains("\"key\""), page::body);
            }
            for (String key : List.of("http/10", "http/11", "http/12"))
                assertEquals(
                        key,
                        http.send(get("/v1/kv/users/" + key), HttpResponse.BodyHandlers.ofString())
                                .body());
            try (Stream<String> lines =
                    http.send(
                                    get("/v1/watch/users?prefix=http/&after=" + token),
                                    HttpResponse.BodyHandlers.ofLines())
                            .body()) {
                assertEquals(
                        12,
                        lines.flatMap(line ->
                                        Pattern.compile("modRevision|mod_revision")
                                                .matcher(line)
                                                .results())
                                .limit(12)
                                .count());
            }
            http.shutdownNow();
        }
    }

    private static HttpRequest get(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + cluster.node("n2").clientAddress() + path))
                .build();
    }

    /** A released kvctl finds the group of partition 0, and knows of no other. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleasedDistribution.FIRST,
                ReleasedDistribution.SECOND,
                ReleasedDistribution.THIRD
            })
    void aReleasedKvctlSeesAllKeysOrIsRefused(String release) {
        String prefix = release + "/";
        List<Bytes> keys = fill(users, prefix);
        Bytes far =
                keys.stream()
                        .filter(key -> partitions("users").of(key) > 0)
                        .findFirst()
                        .orElseThrow();
        released(release, "put " + far.text().orElseThrow() + " old").expect(0);
        assertEquals(utf8("old"), users.get(far).kv().orElseThrow().value());
        assertEquals(
                12, released(release, "range --prefix " + prefix).expect(0).text().lines().count());
        ProgramResult watched = released(release, "watch --prefix " + prefix);
        assertTrue(watched.exitCode() != 0 && watched.err().contains("0.4.0"), watched::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleasedDistribution.FIRST,
                ReleasedDistribution.SECOND,
                ReleasedDistribution.THIRD
            })
    void aReleasedJavaClientSeesAllKeysOrIsRefused(String release) {
        Path home = ReleasedDistribution.home(release);
        Path tests = Distribution.project().resolve("deploy/it/target/test-classes");
        ProgramResult ended =
                ProgramResult.run(
                        home.resolve("runtime/bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        home.resolve("lib/kvctl.jar") + File.pathSeparator + tests,
                        ReleasedClientProgram.class.getName(),
                        cluster.endpoints(),
                        "users",
                        "java-" + release + "/");
        assertEquals(
                """
                get: 12
                range: 12
                count: 12
                session: UNSUPPORTED
                watch: UNSUPPORTED
                pipeline: UNSUPPORTED
                """,
                ended.expect(0).text());
    }

    @Test
    void etcdsApiIsRefused() {
        try (var etcd = EtcdClient.in("users", cluster.node("n2").clientAddress())) {
            var why = assertThrows(RuntimeException.class, () -> etcd.range(EtcdClient.prefix("")));
            assertTrue(why.toString().contains("without partitions"), why::toString);
        }
    }

    private static ProgramResult released(String release, String line) {
        return ProgramResult.run(
                Distribution.program(ReleasedDistribution.home(release), "kvctl").toString(),
                Map.of("KVCTL_ENDPOINTS", cluster.endpoints(), "KVCTL_TIMEOUT", "60s"),
                new byte[0],
                (line + " --keyspace users").split(" ", -1));
    }

    @Test
    void verifyProvesAKeyspaceOfItsOwn() {
        String report = kvctl("verify --model partitions --seconds 3");
        assertTrue(report.contains("watch from tokens"), report);
    }
}
