package io.quorate.boot;

import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.keyspace;
import static io.quorate.boot.GrpcCalls.reason;
import static io.quorate.boot.GrpcCalls.with;
import static io.quorate.boot.GrpcCalls.withSecret;

import io.grpc.Channel;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls.Call;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.Replication;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.UsersGrpc;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Three whole nodes with mutual TLS and users, and a keyspace of each kind: {@code side} in group
 * 1, {@code orders} in group 2, and the ring {@code carts}, which is group 3. Anonymous has no
 * rights.
 */
public final class UserCluster implements AutoCloseable {

    public static final List<Integer> ALL = List.of(1, 2, 3);

    /** A user with an API key, and a role of its own name. */
    public record Account(String name, long number, String key) {}

    public final TestNodes nodes;
    private final Map<Integer, Channel> channels = new TreeMap<>();
    private final Map<Integer, Channel> roots = new TreeMap<>();
    private long lastUser = 1;

    public UserCluster(Path directory) throws Exception {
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
        done(() ->
                keyspaces.createInNewGroup(
                        CreateKeyspaceInNewGroupRequest.newBuilder()
                                .setKeyspace(keyspace("orders"))
                                .build()));
        done(() -> keyspaces.create(keyspace("carts").setReplication(Replication.QUORUM).build()));
        var auth = AuthGrpc.newBlockingV2Stub(root(1));
        Call<?> enable = () -> auth.enable(EnableAuthRequest.getDefaultInstance());
        Await.until("users are on", () -> reason(enable) != ErrorReason.UNFIT_CHANGE);
        admin().revokeRole("anonymous", "unrestricted");
        awaitRights();
    }

    /**
     * Until each member has applied the last change. A member only catches up before it refuses.
     */
    public void awaitRights() throws Exception {
        for (int node : ALL)
            done(() ->
                    UsersGrpc.newBlockingV2Stub(root(node))
                            .list(ListUsersRequest.getDefaultInstance()));
    }

    public void start(int node, String... flags) throws Exception {
        nodes.startWithTls(node, "only", flags);
        channels.put(node, nodes.secure(clientPort(node)));
        roots.put(node, nodes.secure(clientPort(node), nodes.ca.user("root").keyManagers()));
    }

    public Address clientPort(int node) {
        return nodes.clientPort(node);
    }

    public Channel root(int node) {
        return roots.get(node);
    }

    public Channel anonymous(int node) {
        return channels.get(node);
    }

    /** With an API key or a token. */
    public Channel as(int node, String secret) {
        return withSecret(anonymous(node), secret);
    }

    public Channel as(int node, Account account) {
        return as(node, account.key());
    }

    /** For the group of a keyspace. */
    public static Channel to(String keyspace, Channel channel) {
        return with(channel, "quorate-group", List.of("orders", "carts").indexOf(keyspace) + 2);
    }

    public int leader() throws Exception {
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

    public int follower() throws Exception {
        return leader() % ALL.size() + 1;
    }

    private UserAdmin admin() {
        return new UserAdmin(root(1));
    }

    public UsersGrpc.UsersBlockingV2Stub users() {
        return admin().users();
    }

    public Account add(RoleGrant... grants) throws Exception {
        String name = "user-" + ++lastUser;
        return new Account(name, lastUser, admin().add(name, grants));
    }

    public AccountsResponse grant(Account account, RoleGrant... grants) throws Exception {
        return admin().grant(account.name(), grants);
    }

    public AccountsResponse revoke(Account account, RoleGrant... grants) throws Exception {
        return admin().revoke(account.name(), grants);
    }

    public void setPassword(Account account, String password) throws Exception {
        admin().setPassword(account.name(), password);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
