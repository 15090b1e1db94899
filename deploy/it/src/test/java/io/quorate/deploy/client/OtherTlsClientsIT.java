package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Grant;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Right;
import io.quorate.client.Tls;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.Prometheus;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * grpcurl, curl, Prometheus and the packaged kvctl, against nodes that speak only TLS. One demands
 * certificates. The other has users on, and gives anonymous no right.
 */
@Timeout(300)
@EmbeddedNodes
class OtherTlsClientsIT {

    private static final Path FILES = Distribution.freshDirectory("other-tls-clients");
    private static final Path CERTIFICATES = FILES.resolve("certs");
    private static final Path CA = CERTIFICATES.resolve("ca.crt");
    private static final Path USER = CERTIFICATES.resolve("root");
    private static final Path CERTIFICATE = USER.resolve("tls.crt");
    private static final Path KEY = USER.resolve("tls.key");

    @AutoClose private static KvdNode node;
    @AutoClose private static KvdNode withUsers;

    /** It may observe, and write the keys that begin with k. */
    private static String apiKey;

    @BeforeAll
    static void start() throws IOException {
        ProgramResult.run("kvctl", "cert", "dev", CERTIFICATES.toString(), "n1=127.0.0.1")
                .expect(0);
        node =
                new KvdNode(
                        "n1",
                        FILES,
                        "--tls-dir=" + CERTIFICATES.resolve("n1"),
                        "--client-certs=demand");
        node.start(node.member());
        withUsers =
                new KvdNode(
                        "n1",
                        Files.createDirectory(FILES.resolve("with-users")),
                        "--tls-dir=" + CERTIFICATES.resolve("n1"),
                        "--client-certs=ask",
                        "--metrics-open=off");
        withUsers.start(withUsers.member());
        node.awaitReady();
        withUsers.awaitReady();
        try (KvClient root = root()) {
            TestUsers.turnOn(root);
            Grant write = Grant.of(Right.WRITE, "default", Keys.prefix(Bytes.utf8("k")));
            root.roles().add("app");
            root.roles().grant("app", List.of(write, Grant.of(Right.OBSERVE)));
            root.users().add("app", "", List.of("app"));
            apiKey = root.users().createKey("app", "main").secret();
        }
    }

    private static KvClient root() {
        return KvClient.builder()
                .endpoints(List.of(withUsers.clientAddress()))
                .tls(Tls.fromDirectory(USER))
                .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                .build();
    }

    /** A command of grpcurl or curl, with an API key. */
    private static List<String> withKey(String key, String line) {
        List<String> words = new ArrayList<>(words(line));
        words.addAll(1, List.of("-H", "authorization: Bearer " + key));
        return words;
    }

    /** It has the form of an API key. */
    private static String wrongKey() {
        return "qk_" + "A".repeat(apiKey.length() - "qk_".length());
    }

    private static void assertSays(String expected, String said) {
        assertTrue(said.contains(expected), said);
    }

    private static List<String> words(String line) {
        return List.of(line.split(" "));
    }

    private static ProgramResult kvctl(String line) {
        String all = line + " --endpoints " + node.clientAddress();
        return ProgramResult.run("kvctl", all.split(" "));
    }

    @Test
    void grpcurlWritesOnlyWithACertificate() {
        Path grpcurl = RequiredTools.findFromConda("grpcurl");
        Path protos = Distribution.home().resolve("proto/src/main/protobuf");
        String call =
                " -connect-timeout 60 -import-path %s -proto quorate/v1/kv.proto -d %s %s %s"
                        .formatted(
                                protos,
                                "{\"key\":\"aw==\",\"value\":\"dg==\"}",
                                node.clientAddress(),
                                "quorate.v1.Kv/Put");
        String trusting = grpcurl + " -cacert " + CA;

        assertFalse(SystemCommands.succeeds(words(trusting + call.replace(" 60 ", " 1 "))));
        kvctl("get k --tls-dir " + USER).expect(1);
        SystemCommands.run(words(trusting + " -cert " + CERTIFICATE + " -key " + KEY + call));
        assertEquals("v\n", kvctl("get k --tls-dir " + USER).expect(0).text());
    }

    @Test
    void grpcurlWritesOnlyWithAnApiKeyAndWithinItsRights() {
        String put =
                "%s -cacert %s -connect-timeout 60 -import-path %s -proto quorate/v1/kv.proto"
                                .formatted(
                                        RequiredTools.findFromConda("grpcurl"),
                                        CA,
                                        Distribution.home().resolve("proto/src/main/protobuf"))
                        + " -d {\"key\":\"aw==\",\"value\":\"dg==\"} %s quorate.v1.Kv/Put"
                                .formatted(withUsers.clientAddress());

        try (KvClient root = root()) {
            assertSays("Code: Unauthenticated", SystemCommands.fails(words(put)));
            assertSays("Code: Unauthenticated", SystemCommands.fails(withKey(wrongKey(), put)));
            assertEquals(Optional.empty(), root.get(Bytes.utf8("k")).kv());
            SystemCommands.run(withKey(apiKey, put));
            assertEquals(Bytes.utf8("v"), root.get(Bytes.utf8("k")).kv().orElseThrow().value());
        }
        String ofAnotherKey = put.replace("\"aw==", "\"eA==");
        assertSays("Code: PermissionDenied", SystemCommands.fails(withKey(apiKey, ofAnotherKey)));
    }

    @Test
    void curlReadsMetricsAndCallsTheApiOnlyWithAnApiKey() throws IOException {
        String curl = RequiredTools.find("curl", "curl") + " -sS -i --noproxy * --cacert " + CA;
        String metrics = curl + " https://" + withUsers.httpAddress() + "/metrics";
        assertSays("quorate_auth_enabled 1", SystemCommands.run(withKey(apiKey, metrics)));
        assertSays("HTTP/1.1 401", SystemCommands.run(words(metrics)));
        assertSays("HTTP/1.1 401", SystemCommands.run(withKey(wrongKey(), metrics)));

        String get = curl + " https://" + withUsers.clientAddress() + "/v1/kv/default/other";
        assertSays("PERMISSION_DENIED", SystemCommands.run(withKey(apiKey, get)));
        assertSays(
                "HTTP/2 200",
                SystemCommands.run(
                        withKey(apiKey, get.replace("/default/other", "/default/k -X DELETE"))));
        assertSays("HTTP/2 401", SystemCommands.run(words(get)));
        assertSays("HTTP/2 401", SystemCommands.run(withKey(wrongKey(), get)));
    }

    @Test
    void curlReadsMetricsAndCallsTheApi() throws IOException {
        String curl = RequiredTools.find("curl", "curl") + " -sS --fail --noproxy * --cacert " + CA;
        String metrics = " https://" + node.httpAddress() + "/metrics";
        assertTrue(SystemCommands.run(words(curl + metrics)).contains("quorate_server_is_leader"));
        assertFalse(SystemCommands.succeeds(words(curl + metrics.replace("https", "http"))));

        String status = " -d {} https://" + node.clientAddress() + "/v3/cluster/member/list";
        String response =
                SystemCommands.run(
                        words(curl + " --cert " + CERTIFICATE + " --key " + KEY + status));
        assertTrue(response.contains(node.peerAddress()), response);
        assertFalse(SystemCommands.succeeds(words(curl + status)));
    }

    /** All three run at once, because each waits five seconds before its first scrape. */
    @Test
    void prometheusScrapesHttpsAndNeedsAnApiKeyWhileUsersAreOn() throws IOException {
        String certificate =
                "tls_config: {ca_file: '%s', cert_file: '%s', key_file: '%s'}"
                        .formatted(CA, CERTIFICATE, KEY);
        String trust = "tls_config: {ca_file: '%s'}".formatted(CA);
        String key =
                "\nauthorization: {credentials_file: '%s'}"
                        .formatted(Files.writeString(FILES.resolve("app.key"), apiKey + "\n"));
        try (var withCertificate = prometheus(node, certificate);
                var withKey = prometheus(withUsers, trust + key);
                var without = prometheus(withUsers, trust)) {
            Duration deadline = Duration.ofMinutes(2);
            node.await(
                    deadline,
                    "is scraped",
                    () -> withCertificate.hasResponse("quorate_server_is_leader == 1"));
            withUsers.await(
                    deadline,
                    "is scraped with a key",
                    () -> withKey.hasResponse("quorate_auth_enabled == 1"));
            withUsers.await(
                    deadline,
                    "refuses a scrape without a key",
                    () -> without.targets().contains("HTTP status 401"));
            assertFalse(without.hasResponse("quorate_auth_enabled"));
        }
    }

    private static Prometheus prometheus(KvdNode target, String job) throws IOException {
        return new Prometheus(
                RequiredTools.find("prometheus", "prometheus"),
                Files.createTempDirectory(FILES, "prometheus"),
                List.of(target),
                Distribution.project().resolve("deploy/observe/alerts.yml"),
                "scheme: https\n" + job);
    }

    @Test
    void kvctlSaysWhatItLacks() {
        Path others = FILES.resolve("others");
        TestCertificates.cert("dev", others.toString(), "n1=127.0.0.1");
        assertKvctlSays("a port that demands TLS", "");
        assertKvctlSays("demands a client certificate", " --tls-dir " + CERTIFICATES);
        assertKvctlSays("not from a CA that this client trusts", " --tls-dir " + others);
    }

    /** On a busy machine the time may end before a handshake does, so each attempt gets more. */
    private static void assertKvctlSays(String cause, String options) {
        for (int millis = 500; ; millis *= 2) {
            String[] words = ("put k v --timeout " + millis + "ms" + options).split(" ");
            String said = InProcessKvctl.kvctl(node.clientAddress(), words).expect(3).err();
            if (said.contains(cause)) return;
            assertTrue(millis < 60_000, said);
        }
    }
}
