package io.quorate.auth.oidc;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.TestNodes;
import io.quorate.boot.TestProvider;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.Grant;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Right;
import io.quorate.client.TenantSettings;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchUpdate;
import io.quorate.client.core.Reason;
import io.quorate.core.command.ClusterVersion;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The tokens of an identity provider, and API keys that expire, at three real nodes. */
@Timeout(300)
@Tag("slow")
final class SingleSignOnTest {

    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final List<String> KEYSPACES = List.of("default", "orders", "users", "carts");
    private static final Bytes VALUE = utf8("value");

    @TempDir private static Path directory;
    private static TestProvider provider;
    private static TestNodes nodes;
    private static KvClient root;
    private static final List<KvClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        provider = new TestProvider();
        nodes = new TestNodes(directory, NODES.size());
        for (int node : NODES)
            nodes.start(
                    node,
                    "--oidc-issuer=" + provider.issuer(),
                    "--oidc-audience=quorate",
                    "--oidc-roles=root:groups=admins,shop:groups=shop,missing:groups=shop",
                    "--audit=" + directory.resolve("audit-" + node));
        for (int node : NODES) nodes.awaitReady(node);
        root = client(Credentials.apiKey(provider.sign(provider.claims("ops", "admins"))));
        String first = nodes.clientPort(1).toString();
        Await.until(
                "the cluster has its newest version",
                () -> root.statusAsync(first).join().clusterVersion() == ClusterVersion.NEWEST);
        root.auth().enable("");
        root.users().revokeRole("anonymous", "unrestricted");
        root.keyspaces().createInNewGroup("orders", KeyspaceLimits.NONE);
        root.keyspaces()
                .createPartitioned("users", KeyspaceLimits.NONE, 2, 0, TenantSettings.DEFAULT);
        root.keyspaces().createQuorum("carts", KeyspaceLimits.NONE, QuorumSettings.DEFAULT);
        root.roles().add("shop");
        Keys own = Keys.prefix(utf8("shop/"));
        root.roles()
                .grant(
                        "shop",
                        List.of(
                                Grant.of(Right.READ, Grant.ALL_KEYSPACES, own),
                                Grant.of(Right.WRITE, Grant.ALL_KEYSPACES, own),
                                Grant.of(Right.LEASE)));
    }

    @AfterAll
    static void stop() {
        clients.forEach(KvClient::close);
        nodes.close();
        provider.close();
    }

    private static KvClient client(Credentials credentials) {
        KvClient client =
                KvClient.builder()
                        .endpoints(
                                NODES.stream()
                                        .map(node -> nodes.clientPort(node).toString())
                                        .toList())
                        .credentials(credentials)
                        .build();
        clients.add(client);
        return client.with(client.options().withTimeout(Duration.ofMinutes(1)));
    }

    private static String tokenOf(String user) throws Exception {
        return provider.sign(provider.claims(user, "shop"));
    }

    private static String tokenWithManyGroups(String user, int furtherBytes) throws Exception {
        return provider.sign(
                provider.claims(user, TestProvider.manyGroupsWith("shop"))
                        .claim("further", "x".repeat(furtherBytes)));
    }

    private static void assertRefused(Reason reason, Executable call) {
        var refused = assertThrows(KvException.class, call);
        assertEquals(reason, refused.reason(), refused::getMessage);
    }

    /** Returns the HTTP status. A follower forwards the put. */
    private static int put(int node, String token, String path) throws Exception {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://" + nodes.clientPort(node) + "/v1/kv/" + path))
                        .header("Authorization", "Bearer " + token)
                        .PUT(HttpRequest.BodyPublishers.ofString("value"));
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    private static void awaitStatus(int status, int node, String token, String path)
            throws Exception {
        Await.until(path + " is answered with " + status, () -> put(node, token, path) == status);
    }

    @Test
    void aTokenHasItsRolesInEachKeyspaceApiAndNode() throws Exception {
        String token = tokenWithManyGroups("Åda, 1", 4_200);
        assertTrue(token.length() > AuthorizationHeader.TOKEN_BYTES_MAX - 300, token);
        KvClient ada = client(Credentials.apiKey(token));
        assertEquals("oidc:Åda, 1", ada.auth().status().user());
        for (String keyspace : KEYSPACES) {
            ada.keyspace(keyspace).get(utf8("shop/a"));
            assertRefused(
                    Reason.PERMISSION_DENIED,
                    () -> ada.keyspace(keyspace).put(utf8("other"), VALUE));
            for (int node : NODES) {
                awaitStatus(200, node, token, keyspace + "/shop/" + node);
                awaitStatus(403, node, token, keyspace + "/other");
            }
        }
        ada.exactlyOnce().put(utf8("shop/once"), VALUE);
        ada.transact(txn -> {
            for (String keyspace : List.of("default", "orders"))
                txn.keyspace(keyspace).put(utf8("shop/both"), VALUE);
            return true;
        });
        assertTrue(root.keyspace("orders").get(utf8("shop/both")).kv().isPresent());
        var etcdHeaders = new Metadata();
        etcdHeaders.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        for (int node : NODES) {
            var etcd =
                    KVGrpc.newBlockingStub(nodes.plain(nodes.clientPort(node)))
                            .withInterceptors(
                                    MetadataUtils.newAttachHeadersInterceptor(etcdHeaders));
            var put = Etcd.PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("shop/etcd"));
            assertTrue(etcd.put(put.build()).getHeader().getRevision() > 0);
            Path audit = directory.resolve("audit-" + node);
            Await.until("the audit log names her", () -> Files.readString(audit).contains("da, 1"));
        }
    }

    @Test
    void aTokenThatIsTooLongIsRefusedAsAnyOtherBadToken() throws Exception {
        awaitStatus(401, 1, tokenWithManyGroups("hal", 12_000), "default/shop/long");
    }

    @Test
    void aLeaseBelongsToTheSubjectAndNotToItsRole() throws Exception {
        long lease =
                client(Credentials.apiKey(tokenOf("bea")))
                        .leases()
                        .grant(Duration.ofHours(1))
                        .lease();
        assertEquals(
                List.of(lease),
                client(Credentials.apiKey(tokenOf("bea"))).leases().list().leases());
        KvClient other = client(Credentials.apiKey(tokenOf("cy")));
        assertRefused(Reason.LEASE_NOT_FOUND, () -> other.leases().revoke(lease));
    }

    @Test
    void keysRotateAndAProviderThatIsDownBlocksOnlyNewKeys() throws Exception {
        String path = "default/shop/rotation";
        var oldKey = provider.key();
        String old = tokenOf("dee");
        awaitStatus(200, 1, old, path);
        provider.goDown();
        try {
            String unknown =
                    TestProvider.sign(provider.claims("dee", "shop"), TestProvider.newKey());
            assertEquals(503, put(1, unknown, path));
            awaitStatus(200, 1, TestProvider.sign(provider.claims("eve", "shop"), oldKey), path);
            provider.rotateKey();
        } finally {
            provider.comeBack();
        }
        for (int node : NODES) {
            awaitStatus(200, node, tokenOf("dee"), path);
            awaitStatus(401, node, old, path);
        }
        root = client(Credentials.apiKey(provider.sign(provider.claims("ops", "admins"))));
    }

    @Test
    void aWatchOutlastsItsTokenIfTheFileHasANewOne() throws Exception {
        Bytes key = utf8("shop/watched");
        Path file = Files.writeString(directory.resolve("token"), tokenOf("fay") + "\n");
        KvClient fay = client(Credentials.tokenFile(file));
        fay.get(key);
        String brief =
                provider.sign(provider.claims("gus", "shop").expirationTime(TestProvider.in(10)));
        Files.writeString(file, brief);
        Await.until("the file is read again", () -> fay.auth().status().user().equals("oidc:gus"));
        try (Watch renewed = fay.watch(WatchQuery.key(key));
                Watch ended = client(Credentials.apiKey(brief)).watch(WatchQuery.key(key))) {
            Files.writeString(file, tokenOf("gus"));
            assertRefused(Reason.UNAUTHENTICATED, () -> nextChange(ended));
            long revision = root.put(key, VALUE).header().revision();
            assertEquals(revision, nextChange(renewed).revision());
        }
    }

    private static WatchUpdate nextChange(Watch watch) {
        WatchUpdate next = watch.next();
        return next.isMark() ? nextChange(watch) : next;
    }

    @Test
    void anApiKeyEndsAtItsExpiry() throws Exception {
        root.users().add("app", "", List.of("shop"));
        String lasting = root.users().createKey("app", "lasting", Duration.ofHours(1)).secret();
        String brief = root.users().createKey("app", "brief", Duration.ofMillis(1)).secret();
        root.users().createKey("app", "endless");
        for (int node : NODES) {
            awaitStatus(200, node, lasting, "default/shop/key");
            awaitStatus(401, node, brief, "default/shop/key");
        }
        assertEquals(
                Set.of("brief", "lasting"),
                root.users().details().keyExpiries().get("app").keySet());
        assertRefused(
                Reason.INVALID, () -> root.users().createKey("app", "k", Duration.ofDays(40_000)));
    }
}
