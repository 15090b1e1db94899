package io.quorate.api.http;

import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.right;
import static io.quorate.v1.Right.RIGHT_OBSERVE;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.v1.KvGrpc;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The HTTP port of a node whose users are on. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class HttpUsersTest {

    private static final String HERE = "127.0.0.1";
    private static final String SIGN_IN = "POST /console/sign-in";
    private static final String AS_ROOT = "user=root&password=first+of+root";

    private static NodeWithUsers node;

    /** It may read and write the key k, which is aw in base64url. */
    private static String app;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new NodeWithUsers(directory, "--console-writes=on");
        app = node.add("app", onKey(RIGHT_READ, "", "k"), onKey(RIGHT_WRITE, "", "k"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** As in etcd's CVE-2018-16886. Anonymous may do all of it at the client port. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /console/session",
                "GET /console/events",
                "HEAD /console/events",
                "GET /console/keyspaces",
                "GET /console/keys",
                "GET /console/history?key=aw",
                "POST /console/put?key=aw",
                "POST /console/delete?key=aw",
                "GET /console/unknown"
            })
    void theConsoleAnswers401WithoutAValidSecret(String request) throws Exception {
        for (String secret : List.of("", "qk_unknown", "qt_AAAA", "\u00e4 b")) {
            NodeWithUsers.Reply reply = node.http(HERE, request, secret, "");
            assertEquals(401, reply.status(), secret);
            assertTrue(reply.head().contains("www-authenticate: Bearer"), reply.head());
        }
    }

    @Test
    void theConsoleActsWithTheRightsOfItsUser() throws Exception {
        assertEquals(
                "{\"user\":\"app\",\"writes\":true}", node.get("/console/session", app).body());
        assertEquals(200, node.http(HERE, "POST /console/put?key=aw", app, "v").status());
        assertTrue(node.get("/console/history?key=aw", app).body().contains("\"value\":\"dg\""));
        assertEquals(200, node.get("/console/keyspaces", app).status());
        double before = node.refusals("denied");
        List<String> forbidden =
                List.of(
                        "GET /console/keys",
                        "GET /console/history?key=eA",
                        "POST /console/put?key=eA",
                        "POST /console/delete?key=eA",
                        "GET /console/events",
                        "GET /metrics");
        for (String request : forbidden)
            assertEquals(403, node.http(HERE, request, app, "").status(), request);
        Await.until("all are counted", () -> node.refusals("denied") == before + forbidden.size());
    }

    @Test
    void anEventStreamEndsWithItsRight() throws Exception {
        String key = node.add("watcher", right(RIGHT_OBSERVE));
        try (Socket socket = node.send(HERE, "GET /console/events", key, "")) {
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertTrue(lines.lines().anyMatch(line -> line.contains("\"up\":true")));
            node.revokeRole("watcher", "watcher");
            lines.transferTo(Writer.nullWriter());
        }
        assertEquals(403, node.get("/console/events", key).status());
    }

    @Test
    void wrongPasswordsSlowTheBrowsersAddressAndNoOther() throws Exception {
        double hashes = node.metric("auth_password_hashes_total");
        assertEquals(401, node.http("127.0.0.2", SIGN_IN, "", "user=root&password=wrong").status());
        assertEquals(hashes + 1, node.metric("auth_password_hashes_total"));
        var guesses = new AtomicInteger();
        // At once, so that no attempt comes back while a slow machine hashes.
        Await.until(
                "the address is slowed",
                () -> {
                    List<Socket> attempts = new ArrayList<>();
                    for (int i = 0; i < 12; i++)
                        attempts.add(
                                node.send(
                                        "127.0.0.2",
                                        SIGN_IN,
                                        "",
                                        "user=root&password=wrong" + guesses.incrementAndGet()));
                    boolean isSlowed = false;
                    for (Socket attempt : attempts) {
                        try (attempt) {
                            isSlowed |=
                                    new String(attempt.getInputStream().readAllBytes(), UTF_8)
                                            .startsWith("HTTP/1.1 429");
                        }
                    }
                    return isSlowed;
                });
        for (int i = 0; i < 12; i++)
            assertEquals(200, node.http(HERE, SIGN_IN, "", AS_ROOT).status());
        NodeWithUsers.Reply reply = node.http(HERE, SIGN_IN, "", AS_ROOT);
        assertFalse(reply.head().contains("cookie"), reply.head());
        String token = reply.body().replaceAll("\\{\"token\":\"(.*)\"}", "$1");
        assertTrue(node.get("/console/session", token).body().contains("\"user\":\"root\""));
        for (String outcome : List.of("ok", "wrong", "throttled")) {
            assertTrue(
                    node.metric("auth_sign_ins_total{outcome=\"" + outcome + "\"}") > 0, outcome);
        }
        assertEquals(400, node.http(HERE, SIGN_IN, "", "user=%zz").status());
        assertEquals(405, node.get("/console/sign-in?" + AS_ROOT, "").status());
    }

    @Test
    void metricsDemandObserveUnlessTheyAreOpen(@TempDir Path directory) throws Exception {
        try (var own = new NodeWithUsers(directory)) {
            assertEquals(0, own.metric("anonymous_calls_total"));
            assertEquals(200, own.get("/metrics", "").status());
            GrpcCalls.done(() ->
                    KvGrpc.newBlockingV2Stub(own.anonymous()).put(GrpcCalls.put("", "k").build()));
            assertEquals(2, own.metric("anonymous_calls_total"));
            own.revokeRole("anonymous", "unrestricted");
            assertEquals(401, own.get("/metrics", "").status());
            assertEquals(1, own.refusals("unauthenticated"));
            assertEquals(
                    200, own.get("/metrics", own.add("prometheus", right(RIGHT_OBSERVE))).status());
            assertEquals(200, own.get("/livez", "").status());
            assertEquals(200, own.get("/console", "").status());

            own.restart("--metrics-open=on");
            assertEquals(200, own.get("/metrics", "").status());
            assertEquals(401, own.get("/console/keys", "").status());
        }
    }
}
