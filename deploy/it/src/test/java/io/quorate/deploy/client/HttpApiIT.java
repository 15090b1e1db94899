package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Both HTTP APIs of the client port, at the followers of a cluster with each kind of keyspace. */
@Timeout(300)
@EmbeddedNodes
class HttpApiIT {

    private static LocalCluster cluster;
    private static List<KvdNode> followers;
    private static HttpClient http;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.startedWithStableLeader("http-api", 3);
        cluster.kvctl(0, "keyspace", "create", "orders", "--group", "new");
        cluster.kvctl(0, "keyspace", "create", "carts", "--replication", "quorum");
        cluster.awaitReplicas("carts");
        followers = cluster.nodes().stream().filter(node -> !node.leads()).toList();
        http = HttpClient.newHttpClient();
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        cluster.close();
    }

    /**
     * @param line a method and a path
     */
    private static HttpRequest request(KvdNode node, String line, String body, String... headers) {
        String[] words = line.split(" ", 2);
        var request =
                HttpRequest.newBuilder(URI.create("http://" + node.clientAddress() + words[1]))
                        .method(words[0], HttpRequest.BodyPublishers.ofString(body, ISO_8859_1));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private static HttpResponse<String> at(
            KvdNode node, int status, String line, String body, String... headers) {
        List<HttpResponse<String>> responses = new ArrayList<>();
        // A group may be in an election, and 503 means that nothing was done.
        node.await(
                Duration.ofMinutes(1),
                "serves " + line,
                () ->
                        responses.add(
                                        http.sendAsync(
                                                        request(node, line, body, headers),
                                                        HttpResponse.BodyHandlers.ofString(
                                                                ISO_8859_1))
                                                .join())
                                && responses.getLast().statusCode() != 503);
        assertEquals(
                status,
                responses.getLast().statusCode(),
                () -> line + ": " + responses.getLast().body());
        return responses.getLast();
    }

    private static HttpResponse<String> call(
            int status, String line, String body, String... headers) {
        return at(followers.getFirst(), status, line, body, headers);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static Socket connect(String sent) throws IOException {
        return connect(followers.getFirst(), sent);
    }

    private static Socket connect(KvdNode node, String sent) throws IOException {
        URI to = URI.create("//" + node.clientAddress());
        var socket = new Socket(to.getHost(), to.getPort());
        socket.getOutputStream().write(sent.getBytes(ISO_8859_1));
        return socket;
    }

    private static String readAll(Socket connected) throws IOException {
        try (var socket = connected) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "orders", "carts"})
    void aSessionReadsItsOwnWritesInEachKindOfKeyspace(String keyspace) {
        String key = " /v1/kv/" + keyspace + "/s/a%20b+%FF";
        String value = "<script>\0\u00ff";
        String session =
                header(call(200, "PUT" + key, value, "Quorate-Session", "new"), "Quorate-Session");

        HttpResponse<String> found =
                at(followers.getLast(), 200, "GET" + key, "", "Quorate-Session", session);
        assertEquals(value, found.body());
        assertEquals(
                List.of("application/octet-stream", "nosniff"),
                List.of(header(found, "content-type"), header(found, "x-content-type-options")));
        JsonObject range =
                json(
                        call(
                                        200,
                                        "GET /v1/range/" + keyspace + "?prefix=s/",
                                        "",
                                        "Quorate-Session",
                                        session)
                                .body());
        assertEquals(
                Base64.getEncoder().encodeToString("s/a b+\u00ff".getBytes(ISO_8859_1)),
                range.getAsJsonArray("kvs").get(0).getAsJsonObject().get("key").getAsString());
        session =
                header(
                        call(
                                200,
                                "DELETE" + key,
                                "",
                                "Quorate-Session",
                                range.get("session").getAsString()),
                        "Quorate-Session");
        at(followers.getLast(), 404, "GET" + key, "", "Quorate-Session", session);
    }

    @Test
    void conditionsCompareAndSwap() {
        String key = " /v1/kv/orders/cas";
        call(412, "PUT" + key, "0", "If-Match", "*");
        String first = header(call(200, "PUT" + key, "1", "If-None-Match", "*"), "ETag");
        call(412, "PUT" + key, "0", "If-None-Match", "*");
        String second = header(call(200, "PUT" + key, "2", "If-Match", first), "ETag");
        String session =
                header(call(200, "GET" + key, "", "Quorate-Session", "new"), "Quorate-Session");
        call(412, "DELETE" + key, "", "If-Match", first);

        assertEquals(second, header(call(200, "GET" + key, ""), "ETag"));
        assertEquals(
                "1",
                call(
                                200,
                                "GET"
                                        + key
                                        + "?timeout_ms=60000&revision="
                                        + first.replace("\"", ""),
                                "",
                                "Quorate-Session",
                                session)
                        .body());
        assertEquals(
                1,
                json(call(200, "DELETE" + key, "", "If-Match", second).body())
                        .get("deleted")
                        .getAsInt());
    }

    @Test
    void aContextResolvesSiblings() {
        call(200, "PUT /v1/kv/carts/ann?w=3", "tea");
        call(200, "PUT /v1/kv/carts/ann?w=3", "eggs");
        HttpResponse<String> both = call(300, "GET /v1/kv/carts/ann?r=1", "");
        assertEquals(2, json(both.body()).getAsJsonArray("siblings").size());

        call(
                200,
                "PUT /v1/kv/carts/ann",
                "eggs,tea",
                "Quorate-Context",
                header(both, "Quorate-Context"));
        assertEquals("eggs,tea", call(200, "GET /v1/kv/carts/ann", "").body());
    }

    @Test
    void largeValuesAndRangesOfManyPagesArriveWhole() {
        String value = "x".repeat(1_572_864);
        for (int i = 0; i < 12; i++) call(200, "PUT /v1/kv/default/large" + i, value);

        assertEquals(value, call(200, "GET /v1/kv/default/large0", "").body());
        assertEquals(
                12,
                json(call(200, "GET /v1/range/default?prefix=large", "").body())
                        .getAsJsonArray("kvs")
                        .size());
        String range = "{'key':'bGFyZ2U=','range_end':'bGFyZ2Y=','limit':%d}".replace('\'', '"');
        assertEquals(
                5,
                json(call(200, "POST /v3/kv/range", range.formatted(5)).body())
                        .getAsJsonArray("kvs")
                        .size());
        assertEquals(
                12,
                json(call(200, "POST /v3/kv/range", range.formatted(0)).body())
                        .getAsJsonArray("kvs")
                        .size());
        call(413, "PUT /v1/kv/default/large0", value + "x");
    }

    @Test
    void aRangeOfSeveralPagesInATransactionArrivesWhole() {
        String value = "x".repeat(300_000);
        String revision = "";
        for (int i = 0; i < 6; i++)
            revision = header(call(200, "PUT /v1/kv/default/past" + i, value), "Quorate-Revision");
        call(200, "PUT /v1/kv/default/later", "");

        String txn =
                ("{'success':[{'request_range':"
                                + "{'key':'cGFzdA==','range_end':'cGFzdQ==','revision':%s}}]}")
                        .replace('\'', '"')
                        .formatted(revision);
        JsonObject response =
                json(call(200, "POST /v3/kv/txn", txn).body())
                        .getAsJsonArray("responses")
                        .get(0)
                        .getAsJsonObject();
        assertEquals(6, response.getAsJsonObject("response_range").getAsJsonArray("kvs").size());
    }

    @Test
    void aWatchGoesOnAfterItsLastEvent() throws Exception {
        String revision = header(call(200, "PUT /v1/kv/orders/w/1", "a"), "Quorate-Revision");
        HttpRequest watch =
                request(
                        followers.getFirst(),
                        "GET /v1/watch/orders?prefix=w/&from_revision=1",
                        "",
                        "Last-Event-ID",
                        revision);
        call(200, "GET /v1/kv/orders/w/1", "");
        try (Stream<String> lines = http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            call(200, "PUT /v1/kv/orders/w/2", "b");
            String event =
                    lines.filter(line -> line.contains("\"events\"")).findFirst().orElseThrow();
            assertTrue(
                    event.startsWith("data: {")
                            && event.contains("\"key\":\"dy8y\",\"value\":\"Yg==\""),
                    event);
        }
    }

    @Test
    void etcdsJsonHasItsForms() throws Exception {
        assertEquals(
                "{\"etcdserver\":\"3.6.7\",\"etcdcluster\":\"3.6.0\"}",
                call(200, "GET /version", "{}").body());
        assertEquals("{\"health\":\"true\"}", call(200, "GET /health", "").body());
        call(200, "POST /v3/lease/grant", "{\"TTL\":600,\"ID\":\"77\",\"unknown\":[{}]}");
        assertEquals(
                "600",
                json(call(200, "POST /v3/lease/keepalive", "{\"ID\":77}").body())
                        .getAsJsonObject("result")
                        .get("TTL")
                        .getAsString());
        assertEquals(
                "{'error':'%1$s','message':'%1$s','code':5}"
                        .formatted("etcdserver: requested lease not found")
                        .replace('\'', '"'),
                call(404, "POST /v3/kv/lease/revoke", "{\"ID\":78}").body());

        HttpRequest watch =
                request(
                        followers.getFirst(),
                        "POST /v3/watch",
                        "{\"create_request\":{\"key\":\"ag==\",\"filters\":[]}}");
        try (Stream<String> stream = http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = stream.iterator();
            assertTrue(json(lines.next()).getAsJsonObject("result").get("created").getAsBoolean());
            call(
                    200,
                    "POST /v3/kv/txn",
                    """
                    {'compare': [{'key': 'ag==', 'target': 'CREATE', 'create_revision': 0}],
                     'success': [{'request_put': {'key': 'ag==', 'value': 'dg', 'lease': '77'}}]}
                    """
                            .replace('\'', '"'));
            String event = lines.next();
            assertTrue(
                    event.contains("\"version\":\"1\",\"value\":\"dg==\",\"lease\":\"77\""), event);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    400 | POST /v3/kv/put                    | {"key":                          | malformed JSON
                    400 | POST /v3/kv/put                    | {"key":"*"}                      | key is no valid base64
                    400 | POST /v3/kv/put                    | []                               | is a JSON object
                    400 | POST /v3/kv/put                    | {}                               | key is not provided
                    400 | POST /v3/kv/put                    | {} {}                            | one JSON object
                    400 | POST /v3/kv/txn                    | {"compare":[{"target":"MODD"}]}  | target is no valid enum
                    400 | POST /v3/cluster/member/remove     | {"ID":1e999999999}               | ID is no valid uint64
                    404 | POST /v3/kv/get                    | {}                               | no such call
                    405 | GET /v3/kv/range                   | {}                               | use POST
                    404 | GET /                              | x                                | the paths are
                    404 | GET /v1/kv/absent/k                | x                                | KEYSPACE_NOT_FOUND
                    400 | GET /v1/kv/default/                | x                                | the key is empty
                    400 | GET /v1/kv/default/k?levl=eventual | x                                | no parameter levl
                    400 | GET /v1/kv/default/k?level=strong  | x                                | level is one of
                    400 | GET /v1/range/default?limit=-1     | x                                | limit is no number
                    400 | PUT /v1/kv/carts/k?w=9             | x                                | NOT_DONE
                    400 | GET /v1/watch/carts                | x                                | UNSUPPORTED
                    405 | POST /v1/kv/default/k              | x                                | use GET, PUT, DELETE
                    """)
    void badInputIsRefusedWithItsCause(int status, String line, String body, String cause) {
        String refusal = json(call(status, line, body).body()).toString();
        assertTrue(refusal.contains(cause), refusal);
    }

    @Test
    void theOpenApiFileHasTheMethodsAndParametersOfEachPath() throws Exception {
        String text = Files.readString(Distribution.project().resolve("docs/users/openapi.yaml"));
        JsonObject api =
                new Gson()
                        .toJsonTree(new Load(LoadSettings.builder().build()).loadFromString(text))
                        .getAsJsonObject();
        for (var path : api.getAsJsonObject("paths").entrySet()) {
            String url = path.getKey().replace("{keyspace}", "default").replace("{key}", "openapi");
            JsonObject item = path.getValue().getAsJsonObject();
            List<String> methods =
                    item.keySet().stream().filter(its -> !its.equals("parameters")).toList();
            assertEquals(
                    String.join(", ", methods),
                    header(call(405, "PATCH " + url, ""), "Allow").toLowerCase(Locale.ROOT));
            for (String method : methods) {
                String query =
                        Stream.of(item, item.getAsJsonObject(method))
                                .filter(its -> its.has("parameters"))
                                .flatMap(its -> its.getAsJsonArray("parameters").asList().stream())
                                .map(its -> resolved(api, its.getAsJsonObject()))
                                .filter(its -> its.get("in").getAsString().equals("query"))
                                .map(its ->
                                        its.get("name").getAsString()
                                                + "="
                                                + example(its.getAsJsonObject("schema")))
                                .collect(Collectors.joining("&"));
                String line = method.toUpperCase(Locale.ROOT) + " " + url + "?unlisted=1&" + query;
                // A prefix excludes an end, and a key excludes a range.
                //
                for (String some :
                        List.of(
                                line.replaceAll("&(key|prefix)=1", ""),
                                line.replaceAll("&(key|end)=1", "")))
                    assertEquals(
                            "this request has no parameter unlisted",
                            json(call(400, some, "").body()).get("message").getAsString(),
                            some);
            }
        }
    }

    private static JsonObject resolved(JsonObject api, JsonObject parameter) {
        if (!parameter.has("$ref")) return parameter;
        String name = parameter.get("$ref").getAsString().replace("#/components/parameters/", "");
        return api.getAsJsonObject("components")
                .getAsJsonObject("parameters")
                .getAsJsonObject(name);
    }

    private static String example(JsonObject schema) {
        if (schema.has("enum")) return schema.getAsJsonArray("enum").get(0).getAsString();
        return schema.get("type").getAsString().equals("boolean") ? "true" : "1";
    }

    @Test
    void deepAndWideJsonIsRefused() {
        for (String body : List.of("[".repeat(1_000_000), "[" + "0,".repeat(1_000_000) + "0]"))
            assertTrue(
                    call(400, "POST /v3/kv/put", "{\"a\":" + body + "}")
                            .body()
                            .contains("exceeds the maximum"));
    }

    @Test
    void aPageOfAnotherOriginIsRefused() throws IOException {
        call(403, "POST /v3/kv/put", "{\"key\":\"bw==\"}", "Origin", "http://page.example");
        call(403, "GET /v1/kv/default/o", "", "Sec-Fetch-Site", "cross-site");
        String rebound =
                readAll(
                        connect(
                                "GET /v1/kv/default/o HTTP/1.1\r\nHost: page.example\r\n"
                                        + "Connection: "
                                        + "close\r\n\r\n"));
        assertTrue(rebound.startsWith("HTTP/1.1 403"), rebound);
        call(404, "GET /v1/kv/default/o", "");
    }

    @Test
    void slowSilentAndBrokenClientsAreEnded() throws IOException {
        Socket silent = connect("");
        Socket halfAHead = connect("GET /v1/kv/def");
        Socket halfABody =
                connect("PUT /v1/kv/default/slow HTTP/1.1\r\nContent-Length: 9\r\n\r\nhalf");
        Socket pipelined = connect("GET /version HTTP/1.1\r\n\r\n".repeat(2));

        assertTrue(
                readAll(connect("GET /v1/kv/default/" + "k".repeat(33_000) + " HTTP/1.1\r\n\r\n"))
                        .startsWith("HTTP/1.1 400"));
        assertTrue(readAll(pipelined).matches("(?s)HTTP/1.1 200.*connection: close.*"));
        assertEquals("", readAll(silent) + readAll(halfAHead));
        assertTrue(readAll(halfABody).startsWith("HTTP/1.1 408"));
        call(404, "GET /v1/kv/default/slow", "");
    }

    @Test
    void uploadsTakeAtMostHalfOfTheBudget() throws IOException {
        KvdNode node = followers.getFirst();
        double refused = node.metric("quorate_server_requests_refused_total");
        List<Socket> uploads = new ArrayList<>();
        // The budget has 48 MiB.
        for (int i = 0; i < 20; i++)
            uploads.add(
                    connect(
                            "PUT /v1/kv/default/up HTTP/1.1\r\nContent-Length: 1500001\r\n\r\n"
                                    + "x".repeat(1_500_000)));
        node.await(
                Duration.ofMinutes(1),
                "has refused one",
                () -> node.metric("quorate_server_requests_refused_total") > refused);
        for (Socket upload : uploads) upload.close();
    }

    @Test
    void aStoppingMemberSaysThatAWriteIsNotDone() throws IOException {
        try (var single = LocalCluster.started("http-api-stop", 1)) {
            KvdNode node = single.nodes().getFirst();
            Socket upload =
                    connect(
                            node,
                            "PUT /v1/kv/default/k HTTP/1.1\r\nExpect: 100-continue\r\n"
                                    + "Content-Length: 1\r\n\r\n");
            assertEquals(
                    "HTTP/1.1 100 Continue\r\n\r\n",
                    new String(upload.getInputStream().readNBytes(25), ISO_8859_1));
            assertEquals(0, node.terminate());
            String response = readAll(upload);
            assertTrue(response.matches("(?s)HTTP/1.1 503.*SHUTTING_DOWN.*NOT_DONE.*"), response);
        }
    }

    @Test
    void withoutAMajorityAWriteIsUnknownOrNotDone() {
        try (var small = LocalCluster.started("http-api-minority", 2)) {
            KvdNode leader = small.awaitLeader();
            small.nodes().stream().filter(node -> !node.equals(leader)).forEach(KvdNode::pause);
            Set<String> outcomes = new TreeSet<>();
            leader.await(
                    Duration.ofMinutes(1),
                    "knows that it has no majority",
                    () -> {
                        var refused =
                                http.sendAsync(
                                                request(leader, "PUT /v1/kv/default/k", "v"),
                                                HttpResponse.BodyHandlers.ofString())
                                        .join();
                        outcomes.add(
                                refused.statusCode()
                                        + " "
                                        + json(refused.body())
                                                .getAsJsonObject("detail")
                                                .get("outcome")
                                                .getAsString());
                        return refused.statusCode() == 503;
                    });
            assertTrue(
                    Set.of("503 NOT_DONE", "504 UNKNOWN").containsAll(outcomes),
                    outcomes::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "400, PUT, Content-Range, bytes 3-4/5",
        "400, DELETE, Range, bytes=3-",
        "415, PUT, Content-Encoding, gzip",
        "400, PUT, If-Unmodified-Since, 'Thu, 01 Jan 1970 00:00:00 GMT'",
        "400, PUT, X-HTTP-Method-Override, PATCH",
        "400, GET, If-Match, 1"
    })
    void aHeaderThatWouldChangeTheMeaningIsRefused(
            int status, String method, String name, String value) {
        call(200, "PUT /v1/kv/default/whole", "whole");
        call(
                status,
                method + " /v1/kv/default/whole",
                method.equals("PUT") ? "le" : "",
                name,
                value);
        assertEquals("whole", call(200, "GET /v1/kv/default/whole", "").body());
    }

    @Test
    void aWatchTellsProxiesNotToHoldItsEventsBack() throws IOException {
        try (Socket watch =
                connect("GET /v1/watch/default?key=k HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            var lines =
                    new BufferedReader(new InputStreamReader(watch.getInputStream(), ISO_8859_1));
            assertTrue(
                    lines.lines()
                            .takeWhile(line -> !line.isEmpty())
                            .anyMatch("x-accel-buffering: no"::equals));
        }
    }
}
