package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.adapter.tls.Await;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AddUserRequest;
import io.quorate.v1.ApiKeyRequest;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreateKeyspaceRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PutRequest;
import io.quorate.v1.Replication;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Right;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RoleGrantRequest;
import io.quorate.v1.RoleRequest;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.UserRoleRequest;
import io.quorate.v1.UsersGrpc;
import io.quorate.wire.Address;
import io.quorate.wire.AuthorizationHeader;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Three whole nodes with mutual TLS and users, and a keyspace of each kind: {@code side} in group
 * 1, {@code orders} in group 2, and the ring {@code carts}, which is group 3. Anonymous has no
 * rights.
 */
final class UserCluster implements AutoCloseable {

    static final List<Integer> ALL = List.of(1, 2, 3);

    private static final Set<ErrorReason> TRANSIENT =
            EnumSet.of(
                    ErrorReason.NO_LEADER,
                    ErrorReason.NOT_LEADER,
                    ErrorReason.NOT_CONFIRMED,
                    ErrorReason.CHANGE_IN_PROGRESS,
                    ErrorReason.TOO_FEW_REPLICAS);

    /** A user with an API key, and a role of its own name. */
    record Account(String name, long number, String key) {}

    /** A call that may be refused. */
    interface Call<T> {
        T make() throws Exception;
    }

    final TestNodes nodes;
    private final Map<Integer, Channel> channels = new TreeMap<>();
    private final Map<Integer, Channel> roots = new TreeMap<>();
    private long lastUser = 1;

    UserCluster(Path directory) throws Exception {
        nodes = new TestNodes(directory, ALL.size());
        for (int node : ALL) start(node);
        for (int node : ALL) nodes.awaitReady(node);
        Await.until(
                "all have users",
                () ->
                        ClusterGrpc.newBlockingV2Stub(root(1))
                                        .status(StatusRequest.getDefaultInstance())
                                        .getClusterVersion()
                                >= ClusterVersion.WITH_USERS);
        var keyspaces = KeyspacesGrpc.newBlockingV2Stub(root(1));
        done(() -> keyspaces.create(keyspace("side").build()));
        done(
                () ->
                        keyspaces.createInNewGroup(
                                CreateKeyspaceInNewGroupRequest.newBuilder()
                                        .setKeyspace(keyspace("orders"))
                                        .build()));
        done(() -> keyspaces.create(keyspace("carts").setReplication(Replication.QUORUM).build()));
        Await.until(
                "users are on",
                () ->
                        reason(
                                        () ->
                                                AuthGrpc.newBlockingV2Stub(root(1))
                                                        .enable(
                                                                EnableAuthRequest
                                                                        .getDefaultInstance()))
                                != ErrorReason.UNFIT_CHANGE);
        done(
                () ->
                        users().revokeRole(
                                        UserRoleRequest.newBuilder()
                                                .setName("anonymous")
                                                .setRole("unrestricted")
                                                .build()));
        awaitRights();
    }

    /**
     * Until each member has applied the last change. A member only catches up before it refuses.
     */
    void awaitRights() throws Exception {
        for (int node : ALL)
            done(
                    () ->
                            UsersGrpc.newBlockingV2Stub(root(node))
                                    .list(ListUsersRequest.getDefaultInstance()));
    }

    void start(int node, String... flags) throws Exception {
        nodes.startWithTls(node, "only", flags);
        channels.put(node, nodes.secure(clientPort(node)));
        roots.put(node, nodes.secure(clientPort(node), nodes.ca.user("root").keyManagers()));
    }

    Address clientPort(int node) {
        return nodes.clientPort(node);
    }

    static CreateKeyspaceRequest.Builder keyspace(String name) {
        return CreateKeyspaceRequest.newBuilder().setName(name);
    }

    Channel root(int node) {
        return roots.get(node);
    }

    Channel anonymous(int node) {
        return channels.get(node);
    }

    /** With an API key or a token. */
    Channel as(int node, String secret) {
        return with(anonymous(node), "authorization", AuthorizationHeader.text(secret));
    }

    Channel as(int node, Account account) {
        return as(node, account.key());
    }

    static Channel with(Channel channel, String header, Object value) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value.toString());
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** For the group of a keyspace. */
    static Channel to(String keyspace, Channel channel) {
        return with(channel, "quorate-group", List.of("orders", "carts").indexOf(keyspace) + 2);
    }

    int leader() throws Exception {
        Call<String> leader =
                () ->
                        ClusterGrpc.newBlockingV2Stub(root(1))
                                .status(StatusRequest.getDefaultInstance())
                                .getLeader();
        var found = new AtomicReference<String>();
        Await.until(
                "there is a leader",
                () -> {
                    found.set(leader.make());
                    return !found.get().isEmpty();
                });
        return Integer.parseInt(found.get().substring(1));
    }

    int follower() throws Exception {
        return leader() % ALL.size() + 1;
    }

    UsersGrpc.UsersBlockingV2Stub users() {
        return UsersGrpc.newBlockingV2Stub(root(1));
    }

    Account add(RoleGrant... grants) throws Exception {
        String name = "user-" + ++lastUser;
        done(
                () ->
                        RolesGrpc.newBlockingV2Stub(root(1))
                                .add(RoleRequest.newBuilder().setName(name).build()));
        done(() -> users().add(AddUserRequest.newBuilder().setName(name).addRoles(name).build()));
        var key = ApiKeyRequest.newBuilder().setName(name).setKeyName("key").build();
        var account = new Account(name, lastUser, done(() -> users().createKey(key)).getApiKey());
        if (grants.length > 0) grant(account, grants);
        return account;
    }

    AccountsResponse grant(Account account, RoleGrant... grants) throws Exception {
        return done(() -> RolesGrpc.newBlockingV2Stub(root(1)).grant(change(account, grants)));
    }

    AccountsResponse revoke(Account account, RoleGrant... grants) throws Exception {
        return done(() -> RolesGrpc.newBlockingV2Stub(root(1)).revoke(change(account, grants)));
    }

    private static RoleGrantRequest change(Account account, RoleGrant... grants) {
        return RoleGrantRequest.newBuilder()
                .setName(account.name())
                .addAllGrants(List.of(grants))
                .build();
    }

    void setPassword(Account account, String password) throws Exception {
        done(
                () ->
                        users().setPassword(
                                        SetPasswordRequest.newBuilder()
                                                .setName(account.name())
                                                .setPassword(password)
                                                .build()));
    }

    static String signIn(Channel member, String user, String password) throws StatusException {
        return AuthGrpc.newBlockingV2Stub(member)
                .signIn(SignInRequest.newBuilder().setUser(user).setPassword(password).build())
                .getToken();
    }

    /** Sends the headers of a call at once. gRPC would keep those of a unary one until its end. */
    static <Q, A> BlockingClientCall<Q, A> begin(Channel channel, MethodDescriptor<Q, A> method) {
        var stream = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
        return ClientCalls.blockingBidiStreamingCall(channel, stream, CallOptions.DEFAULT);
    }

    /** A right without limits. */
    static RoleGrant right(Right right) {
        boolean isOfKeys = right.getNumber() <= Right.RIGHT_LOCK_VALUE;
        return RoleGrant.newBuilder().setRight(right).setKeyspace(isOfKeys ? "*" : "").build();
    }

    static RoleGrant onKey(Right right, String keyspace, String key) {
        return RoleGrant.newBuilder()
                .setRight(right)
                .setKeyspace(keyspace)
                .setStart(bytes(key))
                .setEnd(bytes(key + "\0"))
                .build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static RequestContext.Builder in(String keyspace) {
        return RequestContext.newBuilder().setKeyspace(keyspace);
    }

    static PutRequest.Builder put(String keyspace, String key) {
        return PutRequest.newBuilder()
                .setContext(in(keyspace))
                .setKey(bytes(key))
                .setValue(bytes("value"));
    }

    static GetRequest.Builder get(String keyspace, String key) {
        return GetRequest.newBuilder().setContext(in(keyspace)).setKey(bytes(key));
    }

    /** Repeats a call while the cluster has no leader for it. */
    static <T> T done(Call<T> call) throws Exception {
        List<T> result = new ArrayList<>();
        Await.until(
                "the call is answered",
                () -> {
                    try {
                        return result.add(call.make());
                    } catch (StatusException refused) {
                        if (TRANSIENT.contains(detail(refused).getReason())) return false;
                        throw refused;
                    }
                });
        return result.getFirst();
    }

    /** The refusal of a call, once it is no passing one. */
    static StatusException refusal(Call<?> call) {
        return assertThrows(StatusException.class, () -> done(call));
    }

    /** Why a call is refused; unspecified if it is not. */
    static ErrorReason reason(Call<?> call) throws Exception {
        try {
            done(call);
            return ErrorReason.ERROR_REASON_UNSPECIFIED;
        } catch (StatusException refused) {
            return detail(refused).getReason();
        }
    }

    static void assertDenied(Call<?> call) {
        assertRefused(Status.Code.PERMISSION_DENIED, ErrorReason.PERMISSION_DENIED, call);
    }

    static void assertUnauthenticated(Call<?> call) {
        assertRefused(Status.Code.UNAUTHENTICATED, ErrorReason.UNAUTHENTICATED, call);
    }

    static void assertRefused(Status.Code code, ErrorReason reason, Call<?> call) {
        StatusException refusal = refusal(call);
        assertEquals(code, refusal.getStatus().getCode(), refusal::toString);
        assertEquals(
                ErrorDetail.newBuilder()
                        .setReason(reason)
                        .setOutcome(OperationOutcome.NOT_DONE)
                        .build(),
                detail(refusal));
    }

    static ErrorDetail detail(StatusException refusal) {
        com.google.rpc.Status status = StatusProto.fromThrowable(refusal);
        if (status == null) throw new AssertionError("a refusal without details", refusal);
        try {
            return status.getDetails(0).unpack(ErrorDetail.class);
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
