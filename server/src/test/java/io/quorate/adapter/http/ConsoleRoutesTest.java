package io.quorate.adapter.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.PlainPorts;
import io.quorate.adapter.tls.Port;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;

@Timeout(60)
class ConsoleRoutesTest {

    private static final Duration LONG = Duration.ofSeconds(50);
    private static final HealthProbe NEVER = CompletableFuture::new;

    /** More than the buffers of a connection hold. */
    private static final int LARGE = 32 << 20;

    private volatile Console console = new EchoingConsole();
    private HttpServer server;

    @BeforeEach
    void open() throws IOException {
        server = serve(new Asked());
    }

    /** Whatever the test's console is when it is asked. */
    private final class Asked implements Console {

        @Override
        public CompletionStage<String> clusterState(Optional<Visitor> visitor) {
            return console.clusterState(visitor);
        }

        @Override
        public CompletionStage<String> query(Optional<Visitor> visitor, Query question) {
            return console.query(visitor, question);
        }

        @Override
        public boolean allowsChanges() {
            return console.allowsChanges();
        }

        @Override
        public CompletionStage<Outcome> change(Optional<Visitor> visitor, Change change) {
            return console.change(visitor, change);
        }
    }

    private static HttpServer serve(Console console) throws IOException {
        return HttpServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                PlainPorts.of(Port.HTTP),
                new HttpServer.Pages(
                        NEVER,
                        NEVER,
                        NEVER,
                        () -> "",
                        console,
                        List.of("h"),
                        new UsersOff(),
                        false),
                new HttpLimits(64, LONG, LONG));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private RawClient connect() throws IOException {
        return RawClient.connect(server.address());
    }

    @ParameterizedTest
    @CsvSource({
        "/console, 200, <title>Quorate</title>",
        "/console/feed.js, 200, /console/events",
        "/console/charts.js, 200, export function charts",
        "/console/keys.js, 200, export function showKeys",
        "/console/members.js, 200, export function membersPage",
        "/console/text.js, 200, export function shown",
        "/console/console.css, 200, prefers-color-scheme",
        "/console/keyspaces, 200, 200 keyspaces LINEARIZABLE",
        "/console/keyspaces?all=true, 200, 2147483647 keyspaces",
        "/console/stats, 200, Stats[samplesMax=5]",
        "/console/stats?all=true, 200, Stats[samplesMax=2147483647]",
        "/console/roles, 200, Roles[]",
        "/console/keys?prefix=dXNlci8, 200, keys /user/ LINEARIZABLE",
        "/console/keys?keyspace=o&prefix=, 200, keys o/ LINEARIZABLE",
        "/console/history?keyspace=a%26b&key=aw==&level=eventual, 200, history a&b/k EVENTUAL",
        "/console/history?key=***, 400, base64url",
        "/console/history?key=%zz, 400, base64url",
        "/console/secrets, 404, no such page",
        "/console/../console/secrets, 404, no such page"
    })
    void responds(String path, String code, String body) throws IOException {
        try (RawClient client = connect()) {
            RawClient.Response response = client.get(path);
            assertTrue(response.status().startsWith("HTTP/1.1 " + code), response.status());
            assertTrue(response.body().contains(body), response.body());
        }
    }

    @Test
    void everyScriptThatThePageImportsIsServed() throws IOException {
        var imports = Pattern.compile("from \"\\./(.+)\";");
        var scripts = new ArrayList<>(List.of("console.js"));
        try (RawClient client = connect()) {
            for (int i = 0; i < scripts.size(); i++) {
                RawClient.Response response = client.get("/console/" + scripts.get(i));
                assertEquals("HTTP/1.1 200 OK", response.status(), scripts.get(i));
                imports.matcher(response.body())
                        .results()
                        .map(found -> found.group(1))
                        .filter(name -> !scripts.contains(name))
                        .forEach(scripts::add);
            }
        }
        assertTrue(scripts.contains("rings.js"), scripts.toString());
    }

    @Test
    void aKeyOfTheLargestSizeFitsIntoARequest() throws IOException {
        String key = "AAAA".repeat((8_192 + 2) / 3);
        try (RawClient client = connect()) {
            assertEquals("HTTP/1.1 200 OK", client.get("/console/history?key=" + key).status());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host: h:7301",
                "host: H:7301",
                "host: localhost:7301",
                "host: 127.0.0.1:7301",
                "host: [::1]:7301\r\norigin: http://[::1]:7301",
                "host: h:7301\r\nsec-fetch-site: same-origin",
                "host: h:7301\r\nsec-fetch-site: none"
            })
    void servesItsOwnPageAndNonBrowserClients(String headers) throws IOException {
        assertEquals("HTTP/1.1 200 OK", status("/console/keys", headers));
        assertEquals("HTTP/1.1 200 OK", status("/console", headers));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host: rebound.example:7301",
                "host: h.rebound.example",
                "host: ",
                "x: y",
                "host: h:7301\r\norigin: http://other.example",
                "host: h:7301\r\norigin: https://h:7301",
                "host: h:7301\r\norigin: null"
            })
    void refusesPagesOfOtherOrigins(String headers) throws IOException {
        assertEquals("HTTP/1.1 403 Forbidden", status("/console/keys", headers));
        assertEquals("HTTP/1.1 403 Forbidden", status("/console/events", headers));
        assertEquals("HTTP/1.1 403 Forbidden", status("/console", headers));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cross-site", "same-site"})
    void otherSitesMayLinkToThePageButNotReadItsData(String site) throws IOException {
        String headers = "host: h:7301\r\nsec-fetch-site: " + site;
        assertEquals("HTTP/1.1 200 OK", status("/console", headers));
        assertEquals("HTTP/1.1 403 Forbidden", status("/console/keys", headers));
        assertEquals("HTTP/1.1 403 Forbidden", status("/console/events", headers));
    }

    private String status(String path, String headers) throws IOException {
        try (RawClient client = connect()) {
            client.send("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n");
            return client.receive(false).status();
        }
    }

    @Test
    void aFailedQueryReportsOnlyItsReason() throws IOException {
        console = new Failing(new IllegalStateException("no leader is known"));
        try (RawClient client = connect()) {
            RawClient.Response response = client.get("/console/keys");
            assertEquals("HTTP/1.1 503 Service Unavailable", response.status());
            assertEquals("no leader is known\n", response.body());
        }
    }

    /** Fails with a wrapped exception, as a dependent stage does. */
    private static final class Failing extends EchoingConsole {

        private final RuntimeException why;

        Failing(RuntimeException why) {
            this.why = why;
        }

        @Override
        public CompletionStage<String> query(Optional<Visitor> visitor, Query question) {
            return CompletableFuture.<String>failedFuture(why).thenApply(json -> json);
        }
    }

    @Test
    void pagesRunOnlyThisServersScripts() throws IOException {
        try (RawClient client = connect()) {
            List<String> headers = client.get("/console").headers();
            String policy =
                    headers.stream()
                            .filter(header -> header.startsWith("content-security-policy: "))
                            .findFirst()
                            .orElseThrow();
            assertTrue(policy.contains("default-src 'none'"), policy);
            assertTrue(policy.contains("script-src 'self';"), policy);
            assertTrue(policy.contains("frame-ancestors 'none'"), policy);
            assertTrue(headers.contains("x-content-type-options: nosniff"), headers.toString());
        }
    }

    @Test
    void aSubscriberGetsTheStateRepeatedly() throws IOException {
        try (RawClient client = connect()) {
            client.send(RawClient.request("/console/events"));
            for (int moment = 0; moment < 3; moment++) {
                assertEquals("data: {\"now\":1}", client.lineThatBegins("data: "));
            }
        }
    }

    @Test
    void subscribersAboveTheLimitAreRefusedUntilOneLeaves() throws IOException {
        List<RawClient> watching = new ArrayList<>();
        try (RawClient another = connect()) {
            for (int i = 0; i < EventStreams.STREAMS_MAX; i++) {
                watching.add(connect());
                watching.getLast().send(RawClient.request("/console/events"));
                watching.getLast().lineThatBegins("data: ");
            }
            RawClient.Response refused = another.get("/console/events");
            assertEquals("HTTP/1.1 503 Service Unavailable", refused.status());
            assertEquals("too many pages watch this node already\n", refused.body());
            assertEquals("HTTP/1.1 200 OK", another.get("/console/keys").status());
            watching.removeLast().close();
            String status = "";
            while (!status.equals("HTTP/1.1 200 OK")) {
                another.send(RawClient.request("/console/events"));
                status = another.lineThatBegins("HTTP/1.1 ");
            }
        } finally {
            for (RawClient each : watching) each.close();
        }
    }

    @Test
    void aSubscriberThatDoesNotReadIsDroppedAndOthersAreNot()
            throws IOException, InterruptedException {
        var isAsked = new CountDownLatch(1);
        console =
                new EchoingConsole() {
                    @Override
                    public CompletionStage<String> clusterState(Optional<Visitor> visitor) {
                        isAsked.countDown();
                        return CompletableFuture.completedStage("x".repeat(LARGE));
                    }
                };
        try (RawClient lazy = connect();
                RawClient keen = connect()) {
            lazy.send(RawClient.request("/console/events"));
            isAsked.await();
            console = new EchoingConsole();
            keen.send(RawClient.request("/console/events"));
            for (int moment = 0; moment < 3; moment++) keen.lineThatBegins("data: ");
            long read = lazy.bytesUntilClosed();
            assertTrue(read < LARGE, read + " bytes");
        }
    }
}
