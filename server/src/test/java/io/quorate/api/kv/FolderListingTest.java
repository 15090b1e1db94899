package io.quorate.api.kv;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.TestNodes;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.ListQuery;
import io.quorate.client.ListResult;
import io.quorate.client.QuorumSettings;
import io.quorate.client.TenantSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** Ranges with a delimiter at a real node, in each kind of keyspace. */
@Timeout(300)
@Tag("slow")
final class FolderListingTest {

    private static TestNodes nodes;
    private static ManagedChannel channel;
    private static KvClient plain;
    private static KvClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new TestNodes(directory, 1);
        nodes.start(1);
        nodes.awaitReady(1);
        String address = nodes.clientPort(1).toString();
        channel = nodes.plain(nodes.clientPort(1));
        plain = KvClient.of(address);
        client = plain.with(plain.options().withTimeout(Duration.ofMinutes(1)));
        Await.until(
                "the cluster has partitions",
                () ->
                        client.statusAsync(address).join().clusterVersion()
                                >= ClusterVersion.WITH_PARTITIONS);
        client.keyspaces()
                .createPartitioned(
                        "partitioned", KeyspaceLimits.NONE, 4, 0, TenantSettings.DEFAULT);
        client.keyspaces().createQuorum("quorum", KeyspaceLimits.NONE, QuorumSettings.of(1, 1, 1));
    }

    @AfterAll
    static void stop() {
        plain.close();
        nodes.close();
    }

    private static void put(KvClient keyspace, Collection<String> keys) {
        for (List<String> some : keys.stream().gather(Gatherers.windowFixed(100)).toList())
            some.stream()
                    .map(key -> keyspace.putAsync(utf8(key), utf8("value")))
                    .toList()
                    .forEach(CompletableFuture::join);
    }

    private static String word(Random random, int lengthMax) {
        return random.ints(random.nextInt(lengthMax + 1), 0, 4)
                .mapToObj(i -> "ab/\0".substring(i, i + 1))
                .reduce("", String::concat);
    }

    /** The model: each key with the prefix, cut after the first delimiter that follows that. */
    private static List<String> level(Collection<String> keys, String prefix, String delimiter) {
        var names = new TreeSet<String>();
        for (String key : keys) {
            int at = key.indexOf(delimiter, prefix.length());
            if (key.startsWith(prefix))
                names.add(at < 0 ? key : key.substring(0, at + delimiter.length()));
        }
        return List.copyOf(names);
    }

    private static String text(Bytes bytes) {
        return ByteString.copyFrom(bytes.toArray()).toStringUtf8();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "partitioned", "quorum"})
    void eachPageIsThatOfTheModel(String name) throws Exception {
        var random = new Random(1);
        KvClient keyspace = client.keyspace(name);
        var keys = new TreeSet<String>();
        while (keys.size() < 900) keys.add("r" + word(random, 7));
        put(keyspace, keys);
        for (String key : List.copyOf(keys.subSet("ra/", "ra/b"))) {
            keyspace.delete(utf8(key));
            keys.remove(key);
        }
        for (int round = 0; round < 40; round++) {
            String prefix = "r" + word(random, 2);
            String delimiter = List.of("/", "/", "a/", "\0").get(random.nextInt(4));
            List<String> expected = level(keys, prefix, delimiter);
            int limit = random.nextInt(1, 40);
            ListQuery query = ListQuery.of(utf8(prefix)).delimitedBy(utf8(delimiter));
            assertEquals(expected, pages(keyspace, query.limitedTo(limit)));

            String start = prefix + word(random, 4);
            List<String> rest = expected.stream().filter(its -> its.compareTo(start) >= 0).toList();
            var request =
                    RangeRequest.newBuilder()
                            .setStart(ByteString.copyFromUtf8(start))
                            .setEnd(ByteString.copyFrom(utf8(prefix).prefixEnd().toArray()))
                            .setDelimiter(ByteString.copyFromUtf8(delimiter))
                            .setPrefixBytes(prefix.length())
                            .setLimit(limit);
            List<RangeResponse> sent = send(name, request);
            assertEquals(rest.stream().limit(limit).toList(), names(sent));
            assertEquals(rest.size() > limit, sent.getLast().getMore());
        }
    }

    private static List<String> pages(KvClient keyspace, ListQuery first) {
        List<String> names = new ArrayList<>();
        for (ListQuery query = first; ; ) {
            ListResult page = keyspace.list(query);
            for (ListResult.Entry entry : page.entries()) {
                String name = text(entry.name());
                assertEquals(
                        name.indexOf(text(query.delimiter()), query.prefix().size()) >= 0,
                        entry.isFolder());
                names.add(name);
            }
            if (!page.more()) return names;
            query = query.startingAfter(page.entries().getLast().name());
        }
    }

    /** Without the Java client, which would make the folders itself. */
    private static List<RangeResponse> send(String keyspace, RangeRequest.Builder request) {
        request.getContextBuilder().setKeyspace(keyspace).setKnowsPartitions(true);
        var headers = new Metadata();
        headers.put(GroupHeader.KEY, GroupHeader.AUTO);
        List<RangeResponse> pages = new ArrayList<>();
        KvGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .range(request.build())
                .forEachRemaining(pages::add);
        return pages;
    }

    private static List<String> names(List<RangeResponse> pages) {
        return pages.stream()
                .flatMap(page -> page.getKvsList().stream())
                .map(kv -> kv.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void aLevelOfSeveralPagesIsOfOneRevision() {
        List<String> keys = IntStream.range(10_000, 15_000).mapToObj(i -> "w/" + i + "/a").toList();
        put(client, keys);
        long revision = client.get(utf8("w")).header().revision();
        client.delete(Keys.prefix(utf8("w/")));
        KvClient then =
                client.with(client.options().withConsistency(Consistency.atRevision(revision)));
        assertEquals(level(keys, "w/", "/"), pages(then, ListQuery.of(utf8("w/"))));
        assertEquals(List.of(), client.session().list(ListQuery.of(utf8("w/"))).entries());
    }

    @Test
    void httpListsFoldersAndRefusesBadDelimiters() throws Exception {
        put(client, List.of("h/a/1", "h/a/2"));
        String range = "/v1/range/default?prefix=h/&delimiter=";
        assertTrue(get(range + "/").startsWith("{\"kvs\":[{\"key\":\"aC9hLw==\"}],"));
        assertTrue(get(range + "/&start=h/a/%00").startsWith("{\"kvs\":[],"));
        assertTrue(get(range + "/&content=count").contains("cannot be sorted or counted"));
        assertTrue(get(range + "x".repeat(17)).contains("at most 16 bytes"));
        assertThrows(
                IllegalArgumentException.class,
                () -> ListQuery.of(Bytes.EMPTY).delimitedBy(Bytes.EMPTY));
    }

    private static String get(String path) throws Exception {
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request =
                    HttpRequest.newBuilder(URI.create("http://" + nodes.clientPort(1) + path));
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
