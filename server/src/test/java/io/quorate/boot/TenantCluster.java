package io.quorate.boot;

import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.keyspace;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.put;
import static io.quorate.boot.GrpcCalls.reason;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Channel;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.ServedCalls.Ports;
import io.quorate.core.command.ClusterVersion;
import io.quorate.testkit.process.FreePorts;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ConfigurePlacementRequest;
import io.quorate.v1.CreateKeyspaceInNewGroupRequest;
import io.quorate.v1.CreatePlacedKeyspaceRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.Group;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspacesGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.ListKeyspacesRequest;
import io.quorate.v1.PlacementGrpc;
import io.quorate.v1.PlacementStatusRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.Replication;
import io.quorate.v1.Right;
import io.quorate.v1.SetHomeRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.wire.Address;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Three whole nodes in plain text, with two tenants and their neighbours. Each tenant's user, role
 * and keyspace have one name. All names of neighbours contain {@link #NEIGHBOUR}.
 */
public final class TenantCluster implements AutoCloseable {

    public static final String NEIGHBOUR = "zebra";

    /** A tenant with a placed group of one copy. */
    public static final String SHOP = "shop";

    /** A tenant whose home is in group 1. */
    public static final String STALL = "stall";

    /** A neighbour with a group on all members and a port. It is a guest of both tenants. */
    public static final String GUEST = "zebra-guest";

    /** A neighbour with a placed group, whose only copy is on {@link #victim}. */
    public static final String PLACED = "zebra-placed";

    /** A neighbour that has a port, and no keyspace. */
    public static final String GONE = "zebra-gone";

    public static final List<String> NEIGHBOURS =
            List.of(GUEST, PLACED, "zebra-shared", "zebra-parts", "zebra-ring");

    /** The node that holds {@link #SHOP}. */
    public final int holder;

    public final int victim;

    /** The third node. */
    public final int entry;

    private final TestNodes nodes;
    private final Map<Integer, Ports> ports = new TreeMap<>();
    private final Map<String, Address> keyspacePorts = new TreeMap<>();
    private final Map<String, String> keys = new TreeMap<>();
    private Channel root;

    public TenantCluster(Path directory) throws Exception {
        nodes = new TestNodes(directory, 3);
        for (int node = 1; node <= 3; node++) start(node);
        for (int node = 1; node <= 3; node++) nodes.awaitReady(node);
        root = ports.get(1).channel();
        Await.until(
                "the cluster has the newest version",
                () ->
                        ClusterGrpc.newBlockingV2Stub(root)
                                        .status(StatusRequest.getDefaultInstance())
                                        .getClusterVersion()
                                == ClusterVersion.NEWEST);
        createKeyspaces();
        holder = nodeOf(SHOP);
        victim = nodeOf(PLACED);
        entry = 6 - holder - victim;
        assertEquals(3, Set.of(holder, victim, entry).size());
        addUsers();
        for (String host : List.of(SHOP, STALL)) leaveLeaseOfGuest(host);
    }

    private void start(int node) throws Exception {
        for (String name : List.of(GUEST, GONE))
            keyspacePorts.put(name + node, Address.parse("127.0.0.1:" + FreePorts.take()));
        String listen =
                "--etcd-listen=%s=%s,%s=%s"
                        .formatted(
                                GUEST,
                                keyspacePorts.get(GUEST + node),
                                GONE,
                                keyspacePorts.get(GONE + node));
        nodes.start(node, listen, "--console-writes=on");
        ports.put(node, connect(node, nodes.clientPort(node)));
    }

    private Ports connect(int node, Address to) {
        return new Ports(to, nodes.plain(to), nodes.config(node).addresses().httpListen());
    }

    private void createKeyspaces() throws Exception {
        var keyspaces = KeyspacesGrpc.newBlockingV2Stub(root);
        var pause = ConfigurePlacementRequest.newBuilder().setPaused(true).build();
        done(() -> PlacementGrpc.newBlockingV2Stub(root).configure(pause));
        for (String name : List.of(SHOP, PLACED, "zebra-parts")) {
            var placed = CreatePlacedKeyspaceRequest.newBuilder().setKeyspace(keyspace(name));
            if (name.equals("zebra-parts")) placed.getPartitioningBuilder().setCount(2);
            done(() -> keyspaces.createPlaced(placed.setCopies(1).build()));
        }
        var onAll = CreateKeyspaceInNewGroupRequest.newBuilder();
        onAll.getKeyspaceBuilder().setName(GUEST).getLimitsBuilder().setBytesMax(1);
        done(() -> keyspaces.createInNewGroup(onAll.build()));
        for (String name : List.of(STALL, "zebra-shared"))
            done(() -> keyspaces.create(keyspace(name).build()));
        var ring = keyspace("zebra-ring").setReplication(Replication.QUORUM);
        done(() -> keyspaces.create(ring.build()));
    }

    private int nodeOf(String keyspace) throws Exception {
        var status = PlacementStatusRequest.getDefaultInstance();
        return done(() -> PlacementGrpc.newBlockingV2Stub(root).status(status))
                .getGroupsList()
                .stream()
                .filter(group -> group.getKeyspace().equals(keyspace))
                .mapToInt(group -> Integer.parseInt(group.getReplicas(0).substring(1)))
                .findAny()
                .orElseThrow();
    }

    private void addUsers() throws Exception {
        Channel open = ports.get(entry).channel();
        var enable = EnableAuthRequest.newBuilder().setRootPassword(ValidRequests.PASSWORD);
        Await.until(
                "users are on",
                () ->
                        reason(() -> AuthGrpc.newBlockingV2Stub(open).enable(enable.build()))
                                != ErrorReason.UNFIT_CHANGE);
        String token = signIn("root");
        keys.put("root", new UserAdmin(GrpcCalls.withSecret(open, token)).createKey("root"));
        root = as("root");
        var admin = new UserAdmin(root);
        admin.revokeRole("anonymous", "unrestricted");
        for (String name : List.of(SHOP, STALL, GUEST, PLACED, "zebra-shared")) {
            keys.put(name, admin.add(name));
            admin.setPassword(name, name.contains(NEIGHBOUR) ? "unknown" : ValidRequests.PASSWORD);
            var home = SetHomeRequest.newBuilder().setName(name).setKeyspace(name).build();
            done(() -> admin.users().setHome(home));
        }
        admin.grant(
                GUEST,
                onKey(Right.RIGHT_WRITE, SHOP, "guest"),
                onKey(Right.RIGHT_WRITE, STALL, "guest"));
    }

    private void leaveLeaseOfGuest(String host) throws Exception {
        Channel guest = GrpcCalls.with(as(GUEST), "quorate-keyspace", host);
        var grant = GrantLeaseRequest.newBuilder().setTtlMs(3_600_000).build();
        long lease = done(() -> LeasesGrpc.newBlockingV2Stub(guest).grant(grant)).getLease();
        done(() -> KvGrpc.newBlockingV2Stub(guest).put(put(host, "guest").setLease(lease).build()));
    }

    public Ports ports(int node) {
        return ports.get(node);
    }

    /** The port of a keyspace at {@link #entry}. */
    public Ports portOf(String keyspace) {
        return connect(entry, keyspacePorts.get(keyspace + entry));
    }

    public String key(String user) {
        return keys.get(user);
    }

    /** At {@link #entry}, with the user's API key. */
    public Channel as(String user) {
        return GrpcCalls.withSecret(ports.get(entry).channel(), key(user));
    }

    private String signIn(String user) throws Exception {
        return done(
                () -> GrpcCalls.signIn(ports.get(entry).channel(), user, ValidRequests.PASSWORD));
    }

    /** The number of a keyspace's group, or of its first one. */
    public int groupOf(String keyspace) throws Exception {
        var list = ListKeyspacesRequest.getDefaultInstance();
        return done(() -> KeyspacesGrpc.newBlockingV2Stub(root).list(list))
                .getKeyspacesList()
                .stream()
                .filter(its -> its.getName().equals(keyspace))
                .mapToInt(Keyspace::getGroup)
                .findAny()
                .orElseThrow();
    }

    /** Gives a tenant the lease and the key that {@link ValidRequests} names, and a new token. */
    public String prepare(String tenant) throws Exception {
        var grant =
                GrantLeaseRequest.newBuilder().setLease(ValidRequests.LEASE).setTtlMs(3_600_000);
        reason(() -> LeasesGrpc.newBlockingV2Stub(as(tenant)).grant(grant.build()));
        var put = put("", ValidRequests.KEY).setLease(ValidRequests.LEASE).setValue(bytes("1"));
        done(() -> KvGrpc.newBlockingV2Stub(as(tenant)).put(put.build()));
        return signIn(tenant);
    }

    public void raiseAlarmOfGuest() throws Exception {
        var tooLarge = put(GUEST, "key").build();
        assertEquals(
                ErrorReason.KEYSPACE_FULL,
                reason(() -> KvGrpc.newBlockingV2Stub(as(GUEST)).put(tooLarge)));
    }

    /** Stops the node of {@link #PLACED}, and waits until the others lead all other groups. */
    public void stopVictim() throws Exception {
        nodes.stop(victim);
        Await.until(
                "the groups have other leaders",
                () -> {
                    for (int node : List.of(entry, holder)) {
                        var groups =
                                GroupsGrpc.newBlockingV2Stub(
                                        GrpcCalls.withSecret(ports(node).channel(), key("root")));
                        if (groups
                                .list(ListGroupsRequest.getDefaultInstance())
                                .getGroupsList()
                                .stream()
                                .map(Group::getLeader)
                                .anyMatch(List.of("", "n" + victim)::contains)) return false;
                    }
                    return true;
                });
    }

    public void loseVictim() throws Exception {
        var remove = RemoveMembersRequest.newBuilder().addIds("n" + victim).setForce(true).build();
        done(() -> ClusterGrpc.newBlockingV2Stub(root).removeMembers(remove));
        var get = GrpcCalls.get(PLACED, "key").build();
        Await.until(
                "the keyspace is lost",
                () ->
                        reason(() -> KvGrpc.newBlockingV2Stub(root).get(get))
                                == ErrorReason.KEYSPACE_LOST);
    }

    /** Leaves {@link #entry} alone. */
    public void loseMajority() {
        nodes.stop(holder);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
