package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.Grant;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Right;
import io.quorate.client.Tls;
import io.quorate.client.core.Reason;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.deploy.harness.WithTls;
import io.quorate.testkit.process.NodeProcess;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Three members with TLS, users, the audit log and the log level trace. Only root has a
 * certificate, and anonymous has no right.
 */
@Timeout(600)
@WithTls
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecuredClusterIT {

    private static final int CLIENTS = 1_000;
    private static final Duration DEADLINE = Duration.ofMinutes(3);
    private static final Path FILES = Distribution.freshDirectory("secured-cluster-files");
    private static final Bytes KEY = Bytes.utf8("k");

    private static final SecretSearch SEARCH = new SecretSearch();

    /** It is searched for like a secret, but used as a name, which each place shows. */
    private static final String MARKER = newSecret("marker");

    @AutoClose private static LocalCluster cluster;
    private static Path ca;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(TestCertificates.isOn());
        ca = TestCertificates.get().ofClients().resolve("ca.crt");
        cluster = LocalCluster.of("secured-cluster", 3, "--client-certs=ask", "--log-level=trace");
        cluster.stabilizeLeader();
        // With its short election timeout, it gives the cluster a leader soon.
        KvdNode first = cluster.node("n1");
        Path reset = file(newSecret("password of --reset-root"));
        first.start(cluster.initialCluster(), "--audit=" + audit(first), "--reset-root=" + reset);
        for (KvdNode node : cluster.nodes().subList(1, 3))
            cluster.start(node, "--audit=" + audit(node));
        cluster.nodes().forEach(KvdNode::awaitReady);
        first.await(DEADLINE, "has read the file", () -> first.log().contains("remove the flag"));
        cluster.awaitNewestVersion();
        cluster.awaitLeader();
        try (KvClient root = root()) {
            TestUsers.turnOn(root);
            List<Grant> grants =
                    List.of(
                            Grant.of(Right.READ, "default", Grant.ALL_KEYS),
                            Grant.of(Right.WRITE, "default", Grant.ALL_KEYS));
            TestUsers.ensure(() -> root.roles().add("apps"));
            TestUsers.ensure(() -> root.roles().grant("apps", grants));
        }
    }

    private static String newSecret(String name) {
        return SEARCH.secret(name, "s" + UUID.randomUUID().toString().replace("-", ""));
    }

    /** Only its owner can read it. */
    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(FILES, "", ""), text);
    }

    private static Path audit(KvdNode node) {
        return FILES.resolve(node.id() + "-" + MARKER + ".audit");
    }

    private static KvClient root() {
        return LongTimeoutClient.of(cluster.endpoints());
    }

    /** Returns the password of the new user. */
    private static String addUser(String name) {
        String password = newSecret("password of " + name);
        try (KvClient root = root()) {
            TestUsers.ensure(() -> root.users().add(name, password, List.of("apps")));
        }
        return password;
    }

    private static KvClient client(String address, Credentials credentials) {
        return KvClient.builder()
                .endpoints(List.of(address))
                .tls(Tls.fromFiles(ca))
                .credentials(credentials)
                .options(RequestOptions.defaults().withTimeout(DEADLINE))
                .build();
    }

    /** A metric of each member, which must have it. */
    private static List<Double> metric(String name) {
        return cluster.nodes().stream()
                .map(node -> NodeProcess.sum("quorate_" + name, metrics(node)).orElseThrow())
                .toList();
    }

    private static String metrics(KvdNode node) {
        return node.page("/metrics").orElseThrow();
    }

    private static void awaitConnections(int count) {
        cluster.node("n1")
                .await(
                        DEADLINE,
                        "and the others have " + count + " connections",
                        () ->
                                metric("server_connections").stream().mapToDouble(its -> its).sum()
                                        == count);
    }

    /**
     * Each client comes back to another member, which has never seen its token. A tenth signs in
     * again, with a password that the member remembers.
     */
    @Test
    @Order(1)
    void aThousandClientsReconnectAtOnceWithoutAHashOrAnElection() {
        String password = addUser("crowd");
        List<String> members =
                new ArrayList<>(cluster.nodes().stream().map(KvdNode::clientAddress).toList());
        try (var crowd = new ClientCrowd(CLIENTS, ca, "crowd", password)) {
            crowd.dial(members);
            crowd.put("before/", CLIENTS).join();
            awaitConnections(CLIENTS);
            cluster.awaitLeader();
            List<Double> leaders = metric("server_is_leader");
            List<Double> terms = metric("server_term");
            List<Double> hashes = metric("auth_password_hashes_total");
            assertTrue(hashes.stream().allMatch(count -> count > 0), hashes::toString);

            crowd.cut();
            awaitConnections(0);
            Collections.rotate(members, 1);
            crowd.dial(members);
            crowd.put("after/", CLIENTS / 10).join();

            awaitConnections(CLIENTS);
            assertEquals(hashes, metric("auth_password_hashes_total"));
            assertEquals(leaders, metric("server_is_leader"));
            assertEquals(terms, metric("server_term"));
        }
        try (KvClient root = root()) {
            assertEquals(CLIENTS, root.count(RangeQuery.prefix(Bytes.utf8("after/"))).count());
        }
    }

    /** It comes last: it stops the members, which write their last lines then. */
    @Test
    @Order(2)
    void noSecretIsInALogAnErrorAMetricOrACommandLine() throws IOException {
        String password = addUser("app");
        String key;
        try (KvClient root = root()) {
            root.keyspaces().createInNewGroup(MARKER, KeyspaceLimits.NONE);
            var made = root.users().createKey("app", "main");
            key = SEARCH.secret("API key", made.secret());
            SEARCH.add("Java client", made.toString());
        }
        SEARCH.privateKey(TestCertificates.get().ofClients().resolve("tls.key"));
        for (KvdNode node : cluster.nodes())
            SEARCH.privateKey(node.tlsDirectory().resolve("tls.key"));

        useJavaClient(password, key);
        useHttp(password, key);
        useWrongPrivateKey();
        readCommandLines(password, key);
        useKvctl(password, key);

        for (KvdNode node : cluster.nodes()) {
            node.awaitIdle();
            SEARCH.add("metrics of " + node.id(), metrics(node));
            assertEquals(0, node.metric("quorate_audit_lines_lost_total"));
        }
        for (KvdNode node : cluster.nodes()) {
            node.terminate();
            SEARCH.add("log of " + node.id(), node.log());
            SEARCH.addFiles("audit of " + node.id(), audit(node));
            SEARCH.addFiles("data of " + node.id(), node.dataDir());
        }
        Map<String, Set<String>> findings = SEARCH.findings();
        Map<String, Set<String>> onlyTheMarker = new TreeMap<>();
        findings.keySet().forEach(place -> onlyTheMarker.put(place, Set.of("marker")));
        assertEquals(onlyTheMarker, findings);
    }

    /** At each member, with right secrets, wrong ones, and ones in the wrong place. */
    private static void useJavaClient(String password, String key) throws IOException {
        for (KvdNode node : cluster.nodes()) {
            for (Credentials right :
                    List.of(Credentials.password("app", password), Credentials.apiKey(key))) {
                try (KvClient client = client(node.clientAddress(), right)) {
                    SEARCH.add("Java client", right + " " + client + " " + client.auth().status());
                    client.get(Bytes.utf8(MARKER));
                    client.put(KEY, KEY);
                    String unused = newSecret("password that was not set");
                    assertRefused(
                            Reason.PERMISSION_DENIED,
                            () -> client.users().setPassword("root", unused));
                }
            }
        }
        List<Credentials> wrong =
                List.of(
                        Credentials.password("app", newSecret("wrong password")),
                        Credentials.password(password, password),
                        Credentials.password("app", key),
                        Credentials.apiKey(key.substring(0, key.length() - 2)));
        for (int i = 0; i < wrong.size(); i++) {
            String address = cluster.nodes().get(i % 3).clientAddress();
            try (KvClient client = client(address, wrong.get(i))) {
                assertRefused(Reason.UNAUTHENTICATED, () -> client.get(KEY));
            }
        }
        Path privateKey = TestCertificates.get().ofClients().resolve("tls.key");
        Path missing = FILES.resolve(MARKER);
        for (Runnable misuse :
                List.<Runnable>of(
                        () -> Credentials.apiKeyFile(privateKey),
                        () -> Credentials.apiKeyFile(missing),
                        () -> Tls.fromFiles(privateKey))) {
            addTrace(assertThrows(IllegalArgumentException.class, misuse::run));
        }
    }

    private static void assertRefused(Reason reason, Runnable call) {
        var refused = assertThrows(KvException.class, call::run);
        assertEquals(reason, refused.reason(), refused::getMessage);
        addTrace(refused);
    }

    private static void addTrace(Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        SEARCH.add("Java client", trace.toString());
    }

    private static void useHttp(String password, String key) throws IOException {
        String signedIn = curl(200, "/console/sign-in", "", "user=app&password=" + password);
        String token =
                SEARCH.secret("token", signedIn.replaceAll("(?s).*\"token\":\"(.*)\".*", "$1"));
        String wrong = newSecret("wrong password of the console");
        List<String> responses =
                List.of(
                        curl(401, "/console/sign-in", "", "user=app&password=" + wrong),
                        curl(401, "/console/sign-in", "", "user=" + password + "&password=app"),
                        curl(400, "/console/sign-in", "", "user=app&password=%zz" + password),
                        curl(405, "/console/sign-in?user=app&password=" + password, "", ""),
                        curl(200, "/console/session", token, ""),
                        curl(200, "/console/keys", key, ""),
                        curl(403, "/console/events", token, ""),
                        curl(403, "/console/events?token=" + token, key, ""),
                        curl(401, "/console/keys", token.substring(0, token.length() - 4), ""),
                        curl(401, "/console/keys", password, ""));
        responses.forEach(response -> SEARCH.add("HTTP", response));
        try (KvClient root = root()) {
            String ofRoot = root.users().createKey("root", "console").secret();
            SEARCH.secret("API key of root", ofRoot);
            SEARCH.add("HTTP", curl(200, "/console/keyspaces", ofRoot, ""));
        }
    }

    /** The whole response of n2, with this status. The secret and the form may be empty. */
    private static String curl(int status, String path, String secret, String form)
            throws IOException {
        String origin = "https://" + cluster.node("n2").httpAddress();
        String options =
                """
                url = "%s"
                cacert = "%s"
                noproxy = "*"
                header = "origin: %s"
                """
                                .formatted(origin + path, ca, origin)
                        + (secret.isEmpty()
                                ? ""
                                : "header = \"authorization: Bearer " + secret + "\"\n")
                        + (form.isEmpty() ? "" : "data = \"" + form + "\"\n");
        String curl = RequiredTools.find("curl", "curl").toString();
        String response = SystemCommands.run(curl, "-sSi", "--config", file(options).toString());
        assertTrue(response.startsWith("HTTP/1.1 " + status), response);
        return response;
    }

    /** A node and kvctl get the certificate of n1 with the key of n2, and with a corrupt key. */
    private static void useWrongPrivateKey() throws IOException {
        Path own = cluster.node("n1").tlsDirectory();
        String other = Files.readString(cluster.node("n2").tlsDirectory().resolve("tls.key"));
        for (String key : List.of(other, other.replaceFirst("\n....", "\n!"))) {
            Path directory = Files.createTempDirectory(FILES, MARKER);
            for (String name : List.of("ca.crt", "tls.crt"))
                Files.copy(own.resolve(name), directory.resolve(name));
            Files.move(file(key), directory.resolve("tls.key"));
            kvctl(2, "status --tls-dir " + directory);
            try (var node =
                    new KvdNode("n1", directory, "--tls-dir=" + directory, "--log-level=trace")) {
                node.start(node.member());
                assertTrue(node.awaitEnd() != 0 && node.log().contains("tls.key"), node::log);
                SEARCH.add("refused start", node.log());
            }
        }
    }

    /** With their environments, while the members and two watches of the packaged kvctl run. */
    private static void readCommandLines(String password, String key) throws IOException {
        List<RunningProgram> watches = new ArrayList<>();
        try (KvClient root = root()) {
            for (String login :
                    List.of(
                            "--user app --password-file " + file(password),
                            "--key-file " + file(key))) {
                String line = "watch %s --endpoints %s %s";
                watches.add(
                        RunningProgram.start(
                                "kvctl",
                                line.formatted(MARKER, cluster.endpoints(), login).split(" ")));
            }
            cluster.node("n1")
                    .await(
                            DEADLINE,
                            "or another serves both watches",
                            () -> {
                                root.put(Bytes.utf8(MARKER), KEY);
                                return watches.stream().noneMatch(its -> its.printed().isEmpty());
                            });
            String children =
                    ProcessHandle.current()
                            .descendants()
                            .map(child -> Long.toString(child.pid()))
                            .collect(Collectors.joining(","));
            String lines = SystemCommands.run("ps", "eww", "-o", "args=", "-p", children);
            for (String part : List.of("--password-file", "--key-file", "--reset-root", "KVD_TLS"))
                assertTrue(lines.contains(part), part);
            SEARCH.add("ps", lines);
        } finally {
            watches.forEach(RunningProgram::interrupt);
            watches.forEach(watch -> SEARCH.add("kvctl", watch.awaitEnd().toString()));
        }
    }

    private static void useKvctl(String password, String key) throws IOException {
        String login = "--user app --password-file " + file(password);
        Path next = file(newSecret("second password of app"));
        Path privateKey = TestCertificates.get().ofClients().resolve("tls.key");
        kvctl(0, login + " put k v");
        kvctl(0, "--key-file " + file(key) + " put k v");
        kvctl(1, login + " user add eve --new-password-file " + next);
        kvctl(2, "--user app:" + password + " get k");
        kvctl(2, "--key-file " + privateKey + " get k");
        kvctl(0, login + " user passwd app --new-password-file " + next);
        kvctl(1, login + " put k v");
        kvctl(0, "user list -o json");
        kvctl(0, "user delete-key app main");
        kvctl(1, "--key-file " + file(key) + " put k v");
    }

    /** With the certificate of root, which a password or a key overrules. */
    private static void kvctl(int code, String line) {
        ProgramResult result = InProcessKvctl.kvctl(cluster.endpoints(), line.split(" "));
        SEARCH.add("kvctl", result.expect(code).toString());
    }
}
