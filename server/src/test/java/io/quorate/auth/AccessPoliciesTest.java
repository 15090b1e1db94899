package io.quorate.auth;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.assertUnauthenticated;
import static io.quorate.boot.GrpcCalls.detail;
import static io.quorate.boot.GrpcCalls.emptyRequest;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.refusal;
import static io.quorate.boot.GrpcCalls.with;
import static io.quorate.v1.Right.RIGHT_BACKUP;
import static io.quorate.v1.Right.RIGHT_LEASE;
import static io.quorate.v1.Right.RIGHT_LOCK;
import static io.quorate.v1.Right.RIGHT_OBSERVE;
import static io.quorate.v1.Right.RIGHT_OPERATE;
import static io.quorate.v1.Right.RIGHT_READ;
import static io.quorate.v1.Right.RIGHT_ROOT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.quorate.api.MethodSpec;
import io.quorate.api.MethodSpecs;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.UserCluster;
import io.quorate.boot.UserCluster.Account;
import io.quorate.call.GrpcErrors;
import io.quorate.peer.v1.PeerGrpc;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.TransferLeadershipRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Each call of each service, at both ports, with and without its right. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class AccessPoliciesTest {

    /**
     * What a call with an empty request demands, where that differs from the rest of its service.
     */
    private static final Map<String, String> DEMANDS =
            table(
                    """
                    Health OPEN, ServerReflection SIGNED_IN,
                            Peer MEMBER, Clients IN_GROUP, Leases LEASE,
                            Digests OBSERVE, History OPERATE_OR_OWN, History/SkipRevisions WRITE,
                    Maintenance BACKUP, Roles ROOT, Groups SIGNED_IN_OR_NODE, Watch READ, Locks LOCK,
                    Kv WRITE, Kv/Get READ, Kv/Range READ,
                    Loading DUMP, Loading/Load LOAD, Transactions OBSERVE, Transactions/Pause BACKUP,
                    Placement OPERATE, Placement/Status SIGNED_IN,
                    Standby OPERATE, Standby/Status OBSERVE, Standby/Promote RECOVER,
                    Standby/Recover RECOVER, Diagnostics OBSERVE,
                    Elections LOCK, Elections/Leader READ, Elections/Observe READ,
                    Cluster OPERATE, Cluster/Status SIGNED_IN_OR_NODE, Cluster/Lineage SIGNED_IN,
                    Keyspaces OPERATE, Keyspaces/List SIGNED_IN, Keyspaces/Describe VISIBLE,
                    Users ROOT, Users/SetPassword ROOT_OR_SELF, Users/SignOut ROOT_OR_SELF,
                    Auth MEMBER, Auth/SignIn OPEN, Auth/Status SIGNED_IN,
                            Auth/Enable FIRST_USER, Auth/Disable ROOT\
                    """);

    private static final Set<ErrorReason> REFUSED =
            EnumSet.of(ErrorReason.PERMISSION_DENIED, ErrorReason.UNAUTHENTICATED);

    private static final Map<Set<Right>, Account> ACCOUNTS = new HashMap<>();

    private static UserCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new UserCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Map<String, String> table(String text) {
        return Stream.of(text.split(",\\s+"))
                .map(row -> row.split(" ", 2))
                .collect(Collectors.toMap(row -> row[0], row -> row[1]));
    }

    private static String demand(String method) {
        String name = method.substring(method.lastIndexOf('.') + 1);
        return DEMANDS.getOrDefault(name, DEMANDS.get(name.substring(0, name.indexOf('/'))));
    }

    private static Stream<MethodDescriptor<?, ?>> apiMethods() {
        return MethodSpecs.SERVICES.stream().flatMap(service -> service.getMethods().stream());
    }

    @Test
    void theProtoFilesHaveThesePolicies() {
        Stream<MethodDescriptor<?, ?>> others =
                Stream.of(
                        PeerGrpc.getExchangeMethod(),
                        HealthGrpc.getCheckMethod(),
                        ServerReflectionGrpc.getServerReflectionInfoMethod());
        for (MethodDescriptor<?, ?> method : Stream.concat(apiMethods(), others).toList()) {
            String name = method.getFullMethodName();
            assertEquals(
                    "ACCESS_"
                            + demand(name).replaceAll("READ|WRITE|LOCK|VISIBLE|DUMP|LOAD", "KEYS"),
                    MethodSpec.of(method).policy().name(),
                    name);
        }
    }

    @Test
    void aMethodWithoutAPolicyKeepsTheServerFromStarting() {
        var bare = KvGrpc.getGetMethod().toBuilder().setSchemaDescriptor(new Object()).build();
        var failure = assertThrows(IllegalStateException.class, () -> MethodSpec.of(bare));
        assertEquals("quorate.v1.Kv/Get has no option (access)", failure.getMessage());
    }

    @Test
    void aMethodWithoutARowKeepsTheServerFromStarting() {
        var made = KvGrpc.getGetMethod().toBuilder().setFullMethodName("quorate.v1.Kv/New").build();
        var failure = assertThrows(IllegalStateException.class, () -> MethodSpecs.of(made));
        assertEquals("quorate.v1.Kv/New has no row in MethodSpecs", failure.getMessage());
    }

    static Stream<String> methods() {
        return apiMethods().map(MethodDescriptor::getFullMethodName).sorted();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void aCallNeedsItsRightAndNoOther(String name) throws Exception {
        MethodDescriptor<Message, Message> method = method(name);
        String demand = demand(name);
        int node = cluster.leader();
        Channel member =
                cluster.nodes.secure(
                        cluster.nodes.config(node).addresses().peerListen(),
                        cluster.nodes.ca.node("n2").keyManagers());

        boolean isForNodes = demand.endsWith("NODE") || demand.equals("MEMBER");
        // With an empty request these two would change the accounts.
        if (!demand.equals("MEMBER"))
            assertEquals(isForNodes, isLetIn(member, method), "a member of its own accord");
        switch (demand) {
            case "OPEN" ->
                    assertEquals(
                            "wrong user name or password; not done",
                            refusal(() -> call(cluster.anonymous(node), method))
                                    .getStatus()
                                    .getDescription());
            case "FIRST_USER" ->
                    assertEquals(
                            ErrorReason.ACCOUNT_EXISTS,
                            reason(() -> call(cluster.anonymous(node), method)));
            case "MEMBER" -> {
                for (Channel channel : ways(account(Set.of(RIGHT_ROOT)), node, member))
                    assertDenied(() -> call(channel, method));
            }
            default -> {
                assertUnauthenticated(() -> call(cluster.anonymous(node), method));
                assertUnauthenticated(() -> call(cluster.as(node, "qk_wrong"), method));
                Set<Right> needed = needed(demand);
                for (Right lacking : needed) {
                    for (Channel channel : ways(account(allBut(lacking, demand)), node, member))
                        assertDenied(() -> call(channel, method));
                }
                if (name.endsWith("Auth/Disable")) return;
                for (Channel channel : ways(account(needed), node, member))
                    assertTrue(isLetIn(channel, method), "with its right");
            }
        }
    }

    /**
     * At the client port of the leader and of a follower, and as a member forwards it to the peer
     * port.
     */
    private static List<Channel> ways(Account account, int leader, Channel member) {
        return List.of(
                cluster.as(leader, account),
                cluster.as(leader % 3 + 1, account),
                with(member, "quorate-caller", account.number() + ",0,192.0.2.1"));
    }

    private static Set<Right> needed(String demand) {
        return switch (demand) {
            case "SIGNED_IN", "SIGNED_IN_OR_NODE", "IN_GROUP" -> Set.of();
            case "VISIBLE" -> Set.of(RIGHT_READ);
            case "LOCK" -> Set.of(RIGHT_LOCK, RIGHT_LEASE);
            case "ROOT_OR_SELF" -> Set.of(RIGHT_ROOT);
            case "DUMP" -> Set.of(RIGHT_BACKUP);
            case "LOAD" -> Set.of(RIGHT_OPERATE, RIGHT_READ, Right.RIGHT_WRITE);
            case "RECOVER", "OPERATE_OR_OWN" -> Set.of(RIGHT_OPERATE);
            default -> Set.of(Right.valueOf("RIGHT_" + demand));
        };
    }

    /** All rights that do not include one. */
    private static Set<Right> allBut(Right lacking, String demand) {
        if (demand.equals("VISIBLE")) return Set.of(RIGHT_LEASE);
        Set<Right> others = EnumSet.range(RIGHT_READ, RIGHT_BACKUP);
        others.remove(lacking);
        if (demand.equals("DUMP")) others.remove(RIGHT_OPERATE);
        if (lacking == Right.RIGHT_LOCK) others.remove(RIGHT_READ);
        if (lacking == RIGHT_OBSERVE) others.removeAll(Set.of(RIGHT_OPERATE, RIGHT_BACKUP));
        return others;
    }

    private static Account account(Set<Right> rights) throws Exception {
        if (!ACCOUNTS.containsKey(rights))
            ACCOUNTS.put(
                    rights,
                    cluster.add(rights.stream().map(GrpcCalls::right).toArray(RoleGrant[]::new)));
        return ACCOUNTS.get(rights);
    }

    private static boolean isLetIn(Channel channel, MethodDescriptor<Message, Message> method)
            throws Exception {
        return !REFUSED.contains(reason(() -> call(channel, method)));
    }

    /** Waits for the first response. The failure of a pipeline's operation counts as the call's. */
    private static Message call(Channel channel, MethodDescriptor<Message, Message> method)
            throws Exception {
        var call = GrpcCalls.send(channel, method, request(method), CallOptions.DEFAULT);
        try {
            Message response = call.read();
            if (response instanceof PipelineResponse batch && batch.getResults(0).hasFailure()) {
                ErrorDetail detail = batch.getResults(0).getFailure().getDetail();
                var status =
                        GrpcErrors.status(
                                Status.Code.PERMISSION_DENIED,
                                "of an operation",
                                detail.toBuilder());
                throw status.getStatus().asException(status.getTrailers());
            }
            return response;
        } finally {
            call.cancel("the test has its answer", null);
        }
    }

    /** An empty request, unless that would demand nothing or move the leader. */
    private static Message request(MethodDescriptor<Message, Message> method) {
        Message empty = emptyRequest(method);
        var putting =
                Txn.newBuilder()
                        .addSuccess(TxnOperation.newBuilder().setPut(TxnPut.getDefaultInstance()));
        return switch (empty) {
            case TxnRequest _ -> TxnRequest.newBuilder().setTxn(putting).build();
            case MultiTxnRequest _ ->
                    MultiTxnRequest.newBuilder()
                            .addParts(MultiTxnPart.newBuilder().setTxn(putting))
                            .build();
            case PipelineRequest _ ->
                    PipelineRequest.newBuilder()
                            .addOperations(PipelineOperation.newBuilder().setPut(put("", "k")))
                            .build();
            case TransferLeadershipRequest _ ->
                    TransferLeadershipRequest.newBuilder().setTo("nobody").build();
            default -> empty;
        };
    }

    @SuppressWarnings("unchecked") // All requests and responses are messages.
    private static MethodDescriptor<Message, Message> method(String name)
            throws ReflectiveOperationException {
        String[] parts = name.split("/", 2);
        return (MethodDescriptor<Message, Message>)
                Class.forName("io." + parts[0] + "Grpc")
                        .getMethod("get" + parts[1] + "Method")
                        .invoke(null);
    }
}
