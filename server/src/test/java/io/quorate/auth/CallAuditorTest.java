package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.adapter.tls.Await;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.audit.AuditFile;
import io.quorate.auth.audit.AuditLine;
import io.quorate.auth.audit.AuditLog;
import io.quorate.call.AccessErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AccessPolicy;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Each call leaves its lines in the audit log, and no line holds a secret. */
@Timeout(60)
final class CallAuditorTest {

    private static final String ADDRESS = "192.0.2.1";

    private final TestAccessControl node = new TestAccessControl();
    private final List<Status.Code> ends = new ArrayList<>();
    @TempDir private Path directory;
    private Path path;
    private AuditFile file;

    @BeforeEach
    void start() throws IOException {
        path = Files.createDirectory(directory.resolve("logs")).resolve("audit");
        file = AuditFile.open(path);
        node.enable();
        node.access.setAudit(new AuditLog(file, Runnable::run));
    }

    @AfterEach
    void stop() {
        file.close();
        node.close();
    }

    /** A call of root, as its client and its service see it. */
    private final class Call<Q, A> {

        private final ServerCall.Listener<Q> client;
        private Optional<ServerCall<Q, A>> served = Optional.empty();

        Call(AccessPolicy policy, MethodDescriptor<Q, A> method) {
            var call = new RecordingCall<>(method, ADDRESS, ends::add);
            CallAuthorizer authorizer =
                    node.access.authorizer(
                            Port.CLIENTS,
                            policy,
                            GroupId.FIRST,
                            RemoteEnd.of(call),
                            new Metadata());
            authorizer.setCredential(new Credential.Certificate(Optional.of("root"), List.of()));
            var _ = authorizer.authorize(Optional.empty(), (_, _) -> false);
            client =
                    authorizer.audit(
                            call,
                            new Metadata(),
                            (audited, _) -> {
                                served = Optional.of(audited);
                                return new ServerCall.Listener<>() {};
                            });
        }

        void respond(A response) {
            served.orElseThrow().sendMessage(response);
        }

        void close(StatusRuntimeException why) {
            served.orElseThrow().close(why.getStatus(), why.getTrailers());
        }

        void close(Status status) {
            close(status.asRuntimeException(new Metadata()));
        }
    }

    /** Compares the values of each line, without its time and the caller's address. */
    private void assertLines(String... expected) throws Exception {
        file.add(new AuditLine().text("call", "last"));
        Await.until("all lines are written", () -> Files.readString(path).endsWith("last\"}\n"));
        List<String> lines =
                Files.readAllLines(path).stream()
                        .map(line ->
                                line.replaceFirst("\"time\":\"[^\"]+\",", "")
                                        .replace("\"address\":\"" + ADDRESS + "\",", "")
                                        .replaceAll("\"\\w+\":|[{}\"]", ""))
                        .toList();
        assertEquals(List.of(expected), lines.subList(0, lines.size() - 1));
    }

    @Test
    void aSignInNamesOnlyAUserThatExistsAndNeverTheTextOfItsError() throws Exception {
        for (String name : List.of("root", "a password in the wrong field")) {
            var signIn = new Call<>(AccessPolicy.ACCESS_OPEN, AuthGrpc.getSignInMethod());
            signIn.client.onMessage(
                    SignInRequest.newBuilder().setUser(name).setPassword("secret").build());
            signIn.close(Status.INTERNAL.withDescription("secret"));
        }

        assertLines("root,Auth.SignIn,INTERNAL", "Auth.SignIn,INTERNAL");
    }

    @Test
    void aCallHasOneLineAndAStreamThatFailsLaterHasASecond() throws Exception {
        var request = WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        List<Consumer<Call<WatchRequest, WatchResponse>>> endings =
                List.of(
                        watch -> watch.close(Status.OK),
                        watch -> watch.client.onCancel(),
                        watch -> watch.close(AccessErrors.notConfirmed()));
        for (var ending : endings) {
            var watch = new Call<>(AccessPolicy.ACCESS_KEYS, WatchGrpc.getWatchMethod());
            watch.client.onMessage(request);
            watch.respond(WatchResponse.getDefaultInstance());
            watch.respond(WatchResponse.getDefaultInstance());
            ending.accept(watch);
            watch.client.onComplete();
        }

        String ofWatch = "root,Watch.Watch,default,k,";
        assertLines(ofWatch + "OK", ofWatch + "OK", ofWatch + "OK", ofWatch + "NOT_CONFIRMED");
    }

    @Test
    void aCallThatEndsWithoutAResponseStillHasItsLine() throws Exception {
        new Call<>(AccessPolicy.ACCESS_KEYS, KvGrpc.getPutMethod()).client.onCancel();
        new Call<>(AccessPolicy.ACCESS_KEYS, KvGrpc.getGetMethod()).client.onComplete();

        assertLines("root,Kv.Put,CANCELLED", "root,Kv.Get,CANCELLED");
    }

    @Test
    void eachOperationOfAPipelineHasALineWithItsOwnOutcome() throws Exception {
        var pipeline = new Call<>(AccessPolicy.ACCESS_KEYS, KvGrpc.getPipelineMethod());

        pipeline.client.onMessage(
                TextFormat.parse(
                        """
                        operations { put { key: 'a' value: 'secret' } }
                        operations { get { key: 'b' } }
                        operations { delete { range { start: 'c' end: 'd' } } }
                        operations { txn { txn { compares { key: 'e' value: 'secret' } } } }
                        """,
                        PipelineRequest.class));
        pipeline.respond(
                TextFormat.parse(
                        "results { } results { failure { detail { reason: PERMISSION_DENIED } } }",
                        PipelineResponse.class));
        pipeline.client.onCancel();

        assertLines(
                "root,Kv.Put,default,a,OK",
                "root,Kv.Get,default,b,PERMISSION_DENIED",
                "root,Kv.Delete,default,c,d,CANCELLED",
                "root,Kv.Txn,default,[e],CANCELLED");
    }

    @Test
    void aRefusedPageHasALine() throws Exception {
        var request =
                new PageAuthorizer.Request(
                        "/metrics", InetAddress.ofLiteral(ADDRESS), Optional.empty());

        var _ = new PageAuthorizer(node.access, Runnable::run).requireObserver(request);
        node.runLoop();

        assertLines("anonymous,/metrics,UNAUTHENTICATED");
    }

    @Test
    void whileTheLogFailsNoSignInOrAdministrationIsServed() throws Exception {
        assertTrue(
                new Call<>(AccessPolicy.ACCESS_ROOT, AuthGrpc.getDisableMethod())
                        .served.isPresent());
        Files.move(path.getParent(), directory.resolve("gone"));
        file.add(new AuditLine());
        Await.until("the write has failed", () -> !file.isWritable());

        List<String> refused =
                Stream.of(AccessPolicy.values())
                        .filter(policy ->
                                new Call<>(policy, KvGrpc.getPutMethod()).served.isEmpty())
                        .map(policy -> policy.name().replace("ACCESS_", ""))
                        .sorted()
                        .toList();

        assertEquals(
                "BACKUP FIRST_USER OPEN OPERATE OPERATE_OR_OWN RECOVER ROOT ROOT_OR_SELF",
                String.join(" ", refused));
        assertEquals(Collections.nCopies(refused.size(), Status.Code.UNAVAILABLE), ends);
    }
}
