package io.quorate.api.etcd;

import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.done;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.TestNodes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.v1.AlterKeyspaceRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UsersGrpc;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

/** What etcd's tools ask a new node, before authentication is enabled. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class EtcdSetUpTest {

    private static final Etcd.Empty EMPTY = Etcd.Empty.getDefaultInstance();

    @TempDir static Path directory;

    private static TestNodes nodes;
    private static Channel node;

    @BeforeAll
    static void start() throws Exception {
        nodes = new TestNodes(directory, 1);
        nodes.start(1);
        nodes.awaitReady(1);
        node = nodes.plain(nodes.clientPort(1));
        Await.until(
                "the cluster has the newest version",
                () ->
                        ClusterGrpc.newBlockingV2Stub(node)
                                        .status(StatusRequest.getDefaultInstance())
                                        .getClusterVersion()
                                == ClusterVersion.NEWEST);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String refusal(GrpcCalls.Call<?> call) {
        return assertThrows(StatusException.class, call::make).getMessage();
    }

    @Test
    void rootIsListedOnlyOnceItWasAddedEvenWithoutAPassword() throws Exception {
        var auth = AuthGrpc.newBlockingV2Stub(node);
        var root = Etcd.NameRequest.newBuilder().setName("root").build();
        var addRoot = Etcd.UserPasswordRequest.newBuilder().setName("root").build();
        auth.userAdd(Etcd.UserPasswordRequest.newBuilder().setName("app").build());

        assertEquals(List.of("app"), auth.userList(EMPTY).getUsersList());
        assertEquals(
                "FAILED_PRECONDITION: etcdserver: user name not found",
                refusal(() -> auth.userGet(root)));
        var password = addRoot.toBuilder().setPassword("secret").build();
        assertEquals(
                "FAILED_PRECONDITION: etcdserver: user name not found",
                refusal(() -> auth.userChangePassword(password)));
        var users = UsersGrpc.newBlockingV2Stub(node);
        var key = ApiKeyRequest.newBuilder().setName("root").setKeyName("key").build();
        users.signOut(UserRequest.newBuilder().setName("root").build());
        users.createKey(key);
        users.deleteKey(key);
        assertEquals(List.of("app"), auth.userList(EMPTY).getUsersList());
        auth.authDisable(EMPTY);
        assertEquals(List.of("app"), auth.userList(EMPTY).getUsersList());

        auth.userAdd(addRoot);
        assertTrue(
                users.list(ListUsersRequest.getDefaultInstance()).getUsersList().stream()
                        .noneMatch(UserDescription::getHasPassword));
        assertEquals(
                "FAILED_PRECONDITION: etcdserver: root user does not exist",
                refusal(() -> auth.authEnable(EMPTY)));
        assertEquals(List.of("app", "root"), auth.userList(EMPTY).getUsersList());
        assertEquals(
                "FAILED_PRECONDITION: etcdserver: user name already exists",
                refusal(() -> auth.userAdd(addRoot)));
    }

    @Test
    void theQuotaIsTheKeyspacesLimitOrElseTheSizeOfTheDisk() throws Exception {
        var maintenance = MaintenanceGrpc.newBlockingV2Stub(node);
        assertEquals(
                directory.toFile().getTotalSpace(), maintenance.status(EMPTY).getDbSizeQuota());

        var limit = AlterKeyspaceRequest.newBuilder().setName("default").setBytesMax(1 << 30);
        done(() -> KeyspacesGrpc.newBlockingV2Stub(node).alter(limit.build()));
        assertEquals(1 << 30, maintenance.status(EMPTY).getDbSizeQuota());
        String json = post("maintenance/status", "{}", "1M").body();
        assertTrue(json.contains("\"dbSizeQuota\":\"1073741824\""), json);
    }

    @Test
    void aCallInJsonTakesItsTimeoutInEachOfGrpcsUnits() throws Exception {
        String put = "{\"key\": \"YQ==\"}";
        for (String timeout : List.of("99999999u", "60000m", "60S", "1M", "99999999H")) {
            HttpResponse<String> response = post("kv/put", put, timeout);
            assertEquals(200, response.statusCode(), () -> timeout + ": " + response.body());
        }
        for (String timeout : List.of("60", "1d", "-1S", "123456789S"))
            assertEquals(400, post("kv/put", put, timeout).statusCode(), timeout);
    }

    private HttpResponse<String> post(String route, String json, String timeout) throws Exception {
        try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var post =
                    HttpRequest.newBuilder(
                                    URI.create("http://" + nodes.clientPort(1) + "/v3/" + route))
                            .header("Grpc-Timeout", timeout)
                            .POST(HttpRequest.BodyPublishers.ofString(json));
            return http.send(post.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void anAlarmCannotBeRaisedByHand() throws Exception {
        var maintenance = MaintenanceGrpc.newBlockingV2Stub(node);
        var raise =
                Etcd.AlarmRequest.newBuilder()
                        .setAction(Etcd.AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(Etcd.AlarmType.NOSPACE);

        assertEquals(
                "UNIMPLEMENTED: Quorate does not serve this call of etcd: an alarm cannot be raised"
                        + " by hand",
                refusal(() -> maintenance.alarm(raise.build())));
        assertEquals(
                List.of(),
                maintenance.alarm(Etcd.AlarmRequest.getDefaultInstance()).getAlarmsList());
    }

    /** etcd has compacted that value away, and sends the event without it. */
    @Test
    void anEventAtTheCompactedRevisionKeepsItsPreviousValue() throws Exception {
        var kv = KVGrpc.newBlockingV2Stub(node);
        var put = Etcd.PutRequest.newBuilder().setKey(bytes("k"));
        kv.put(put.setValue(bytes("old")).build());
        long revision = kv.put(put.setValue(bytes("new")).build()).getHeader().getRevision();
        kv.compact(Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
        Await.until(
                "the compacted rows are removed",
                () ->
                        ClusterGrpc.newBlockingV2Stub(node)
                                        .status(StatusRequest.getDefaultInstance())
                                        .getRemovedRevision()
                                == revision);

        var watch = WatchGrpc.newBlockingV2Stub(node).watch();
        var create = Etcd.WatchRequest.newBuilder();
        create.getCreateRequestBuilder()
                .setKey(bytes("k"))
                .setStartRevision(revision)
                .setPrevKv(true);
        watch.write(create.build());
        assertTrue(watch.read().getCreated());
        assertEquals(bytes("old"), watch.read().getEvents(0).getPrevKv().getValue());
        watch.cancel("the test has its event", null);
    }
}
