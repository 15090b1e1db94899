package io.quorate.auth.audit;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.refusal;
import static io.quorate.boot.GrpcCalls.right;
import static io.quorate.boot.GrpcCalls.signIn;
import static io.quorate.v1.Right.RIGHT_OBSERVE;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_WRITE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.NodeWithUsers;
import io.quorate.boot.UserCluster;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PromoteSiteRequest;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The audit log of whole nodes. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class AuditTest {

    @TempDir Path directory;

    /** Waits for a line with these fields after its time, in which ' stands for ". */
    private static void awaitLine(Path file, String fields) throws Exception {
        String end = "Z\"," + fields.replace('\'', '"') + "}";
        try {
            Await.until(
                    "there is " + fields,
                    () -> Files.readAllLines(file).stream().anyMatch(line -> line.endsWith(end)));
        } catch (AssertionError missing) {
            throw new AssertionError(Files.readString(file), missing);
        }
    }

    @Test
    void bothMembersOfAForwardedCallNameItsUser() throws Exception {
        try (var cluster = new UserCluster(directory)) {
            UserCluster.Account app =
                    cluster.add(onKey(RIGHT_WRITE, "side", "k"), right(RIGHT_OBSERVE));
            for (int node : UserCluster.ALL)
                cluster.start(node, "--audit=" + directory.resolve("audit-" + node));
            cluster.awaitRights();
            int leader = cluster.leader();
            int follower = leader % 3 + 1;
            Path atLeader = directory.resolve("audit-" + leader);
            Path atFollower = directory.resolve("audit-" + follower);
            var kv = KvGrpc.newBlockingV2Stub(cluster.as(follower, app));
            String who = "'user':'" + app.name() + "','address':'127.0.0.1',";
            String via = who + "'via':'n" + follower + "',";

            done(() -> kv.put(put("side", "k").build()));
            String allowed = "'call':'Kv.Put','keyspace':'side','key':'k','outcome':'OK'";
            awaitLine(atFollower, who + allowed);
            awaitLine(atLeader, via + allowed);

            assertDenied(() -> kv.put(put("side", "x").build()));
            awaitLine(
                    atFollower,
                    who
                            + "'call':'Kv.Put','keyspace':'side','key':'x',"
                            + "'outcome':'PERMISSION_DENIED'");

            var pipeline = kv.pipeline();
            pipeline.write(
                    PipelineRequest.newBuilder()
                            .addOperations(PipelineOperation.newBuilder().setPut(put("side", "y")))
                            .build());
            assertTrue(pipeline.read().getResults(0).hasFailure());
            String denied =
                    "'call':'Kv.Put','keyspace':'side','key':'y','outcome':'PERMISSION_DENIED'";
            awaitLine(atFollower, who + denied);
            awaitLine(atLeader, via + denied);

            // The console has the node's certificate, and must not ask the others by it.
            Address http = cluster.nodes.config(follower).addresses().httpListen();
            try (var socket =
                    cluster.nodes
                            .ca
                            .client()
                            .getSocketFactory()
                            .createSocket(http.host(), http.port())) {
                String request =
                        "GET /console/events HTTP/1.1\r\nhost: localhost\r\n"
                                + "authorization: Bearer %s\r\n\r\n";
                socket.getOutputStream().write(request.formatted(app.key()).getBytes(UTF_8));
                var lines =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                assertTrue(
                        lines.lines().anyMatch(line -> line.split("\"up\":true", -1).length == 4));
            }
            awaitLine(atLeader, via + "'call':'Cluster.Status','outcome':'OK'");
        }
    }

    @Test
    void eachCallHasALineWithoutValuesOrSecrets() throws Exception {
        Path file = directory.resolve("audit");
        List<String> secrets =
                new ArrayList<>(
                        List.of(
                                NodeWithUsers.ROOT_PASSWORD,
                                "value",
                                "mistyped",
                                "qt_",
                                "qs_",
                                "qk_"));
        try (var node = new NodeWithUsers(directory, "--audit=" + file, "--console-writes=on")) {
            String app = node.add("app", right(RIGHT_READ), onKey(RIGHT_WRITE, "", "k"));
            secrets.add(app.substring(3));
            String from = "'address':'127.0.0.1',";
            awaitLine(file, from + "'call':'Auth.Enable','outcome':'OK'");
            awaitLine(file, "'user':'root'," + from + "'call':'Auth.SignIn','outcome':'OK'");
            awaitLine(
                    file,
                    "'user':'root',"
                            + from
                            + "'call':'Users.CreateKey','request':{'name':'app','key_name':'key'},"
                            + "'outcome':'OK'");

            var dryRun = PromoteSiteRequest.newBuilder().setSite("west").setDryRun(true).build();
            refusal(() ->
                    StandbyGrpc.newBlockingV2Stub(
                                    node.as(
                                            GrpcCalls.signIn(
                                                    node.anonymous(),
                                                    "root",
                                                    NodeWithUsers.ROOT_PASSWORD)))
                            .promote(dryRun));
            awaitLine(
                    file,
                    "'user':'root',"
                            + from
                            + "'call':'Standby.Promote',"
                            + "'request':{'site':'west','dry_run':true},"
                            + "'outcome':'UNFIT_CHANGE'");

            refusal(() -> signIn(node.anonymous(), "mistyped", "mistyped"));
            awaitLine(file, from + "'call':'Auth.SignIn','outcome':'UNAUTHENTICATED'");
            refusal(() ->
                    KvGrpc.newBlockingV2Stub(node.as("qk_unknown")).get(get("", "k").build()));
            awaitLine(file, from + "'call':'Kv.Get','outcome':'UNAUTHENTICATED'");

            var pipeline = KvGrpc.newBlockingV2Stub(node.as(app)).pipeline();
            pipeline.write(
                    PipelineRequest.newBuilder()
                            .addOperations(PipelineOperation.newBuilder().setPut(put("", "k")))
                            .addOperations(PipelineOperation.newBuilder().setPut(put("", "x")))
                            .addOperations(PipelineOperation.newBuilder().setGet(get("", "k")))
                            .build());
            String byApp = "'user':'app'," + from;
            awaitLine(
                    file, byApp + "'call':'Kv.Put','keyspace':'default','key':'k','outcome':'OK'");
            awaitLine(
                    file,
                    byApp
                            + "'call':'Kv.Put','keyspace':'default','key':'x',"
                            + "'outcome':'PERMISSION_DENIED'");
            awaitLine(
                    file, byApp + "'call':'Kv.Get','keyspace':'default','key':'k','outcome':'OK'");

            node.http("127.0.0.2", "POST /console/delete?key=aw", app, "");
            awaitLine(
                    file,
                    "'user':'app','address':'127.0.0.2','call':'Kv.Delete','keyspace':'default',"
                            + "'key':'k','outcome':'OK'");
            node.get("/metrics", app);
            awaitLine(file, byApp + "'call':'/metrics','outcome':'PERMISSION_DENIED'");

            WatchGrpc.newBlockingV2Stub(node.as(app))
                    .watch(WatchRequest.newBuilder().setKey(GrpcCalls.bytes("w")).build())
                    .read();
            String watch = byApp + "'call':'Watch.Watch','keyspace':'default','key':'w','outcome':";
            awaitLine(file, watch + "'OK'");
            node.revokeRole("app", "app");
            awaitLine(file, watch + "'PERMISSION_DENIED'");
        }
        String all = Files.readString(file);
        assertEquals(List.of(), secrets.stream().filter(all::contains).toList());
    }

    @Test
    void whileTheLogFailsOnlyDataGoesOn() throws Exception {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Path file = logs.resolve("audit");
        try (var node = new NodeWithUsers(directory, "--audit=" + file)) {
            var kv = KvGrpc.newBlockingV2Stub(node.as(node.rootKey()));
            Files.move(logs, directory.resolve("gone"));
            kv.put(put("", "first").build());
            Await.until("the log fails", () -> node.metric("audit_failing") == 1);
            String why = "this member cannot write its audit log; not done";
            assertEquals(
                    why,
                    refusal(() -> signIn(node.anonymous(), "root", NodeWithUsers.ROOT_PASSWORD))
                            .getStatus()
                            .getDescription());
            assertEquals(
                    why,
                    refusal(() -> node.add("app", right(RIGHT_READ))).getStatus().getDescription());
            assertEquals(2, node.refusals("audit_failing"));
            kv.put(put("", "second").build());

            Files.createDirectory(logs);
            Await.until("the log works", () -> node.metric("audit_failing") == 0);
            node.add("app", right(RIGHT_READ));
            awaitLine(
                    file,
                    "'user':'root','address':'127.0.0.1','call':'Kv.Put','keyspace':'default',"
                            + "'key':'second','outcome':'OK'");
            assertEquals(0, node.metric("audit_lines_lost_total"));
        }
    }
}
