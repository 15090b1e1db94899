package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.deploy.etcd.EtcdClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.fake.TcpProxy;
import io.quorate.testkit.process.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * With the shipped timeouts, leases outlast a fault of the follower through which they are renewed.
 * Holders know all members, but the others answer them only from the moment of the fault on.
 */
@RunsAlone
@Timeout(600)
class FollowerLeasesIT {

    private static final int MEMBERS = 3;
    private static final Duration SHORT = Duration.ofSeconds(5);

    /** Longer than the pings of etcd's clients take to find a frozen member. */
    private static final Duration LONG = Duration.ofSeconds(20);

    /** The follower has a replica of the tenant shop, and forwards the calls of the tenant far. */
    private static final Map<String, Integer> PORTS =
            Map.of("default", ChaosTarget.CLIENTS, "shop", 7111, "far", 7121);

    private final List<AutoCloseable> opened = new ArrayList<>();

    /** For each keyspace, the proxies through which clients reach the members. */
    private final Map<String, List<TcpProxy>> proxies = new LinkedHashMap<>();

    private List<VirtualSwitch.Socket> sockets;
    private int follower;

    @BeforeEach
    void connect() {
        RequiredTools.require(
                VirtualSwitch.isPossible()
                        && NetworkFaults.supportedTypes().contains(FaultType.DEAF),
                "a way to cut a network");
        sockets = opened(new VirtualSwitch(MEMBERS)).sockets();
        PORTS.forEach((keyspace, port) ->
                proxies.put(
                        keyspace,
                        sockets.stream()
                                .map(its -> opened(TcpProxy.to(its.address() + ":" + port)))
                                .toList()));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened.reversed()) resource.close();
    }

    @Test
    void leasesOutlastAFollowerThatIsKilledFrozenOrCutOff() {
        var environments = IntStream.range(0, MEMBERS).mapToObj(this::environment).toList();
        try (var cluster =
                        LocalCluster.startedWithShippedTimeouts("follower-leases", environments);
                var admin = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.kvctl(0, "keyspace", "create", "far", "--group=new", "--copies=2");
            cluster.kvctl(0, "keyspace", "create", "shop", "--group=new", "--copies=3");
            admin.placement().pause();
            List<String> ofFar = admin.placement().status().groups().getFirst().replicas();
            KvdNode node =
                    cluster.nodes().stream()
                            .filter(its -> !ofFar.contains(its.id()))
                            .findAny()
                            .orElseThrow();
            follower = cluster.nodes().indexOf(node);
            var network = new NetworkFaults(sockets.get(follower)::path);

            makeFollower(admin, node);
            assertEquals(List.of(), lostBy(node::kill, holders(SHORT)), "lost by a kill");
            cluster.start(node);

            makeFollower(admin, node);
            assertEquals(List.of(), lostBy(node::pause, holders(LONG)), "lost by a freeze");
            node.resume();

            // After a freeze, a member has its longest election timeouts.
            makeFollower(admin, node);
            Runnable cut = () -> Stream.of(FaultType.DEAF, FaultType.MUTE).forEach(network::inject);
            List<String> lost = lostBy(cut, holders(SHORT));
            Stream.of(FaultType.DEAF, FaultType.MUTE).forEach(network::heal);
            assertEquals(List.of(), lost, "lost by a cut");
        }
    }

    private NodeEnvironment environment(int member) {
        VirtualSwitch.Socket socket = sockets.get(member);
        String tenants =
                Stream.of("shop", "far")
                        .map(name -> name + "=" + socket.address() + ":" + PORTS.get(name))
                        .collect(Collectors.joining(","));
        String advertised = proxies.get("default").get(member).address();
        return socket.environment()
                .with(ChaosTarget.FAST_START_OPTIONS)
                .with(Map.of("KVD_ETCD_LISTEN", tenants, "KVD_ADVERTISE_CLIENT", advertised));
    }

    /** Waits until a node follows other members in all groups. */
    private static void makeFollower(KvClient admin, KvdNode node) {
        node.awaitReady();
        Eventually.holds(() -> {
            requireOtherLeader(admin, node);
            for (Placement.Group group : admin.placement().status().groups()) {
                assertNotEquals("", group.leader());
                if (group.replicas().contains(node.id()))
                    requireOtherLeader(admin.inGroup(group.number()), node);
            }
        });
    }

    private static void requireOtherLeader(KvClient inGroup, KvdNode node) {
        String leader = inGroup.statusAsync(node.clientAddress()).join().leader();
        if (leader.equals(node.id()))
            inGroup.cluster().transferLeadership("").exceptionally(_ -> null).join();
        assertTrue(!leader.isEmpty() && !leader.equals(node.id()), "the leader is " + leader);
    }

    /** Each client in each keyspace. Quorate's own needs no pings, and so no longer lease. */
    private List<Supplier<LeaseHolder>> holders(Duration ofEtcdClients) {
        List<Supplier<LeaseHolder>> all = new ArrayList<>();
        for (String keyspace : PORTS.keySet()) {
            all.addAll(etcdHolders(keyspace, ofEtcdClients));
            all.add(() -> LeaseHolder.kvClient(keyspace, endpoints("default"), SHORT));
        }
        return all;
    }

    private List<Supplier<LeaseHolder>> etcdHolders(String keyspace, Duration ttl) {
        return List.of(
                () -> LeaseHolder.etcdctl(keyspace, endpoints(keyspace), ttl),
                () -> LeaseHolder.jetcd(keyspace, endpoints(keyspace), ttl));
    }

    private List<String> endpoints(String keyspace) {
        return proxies.get(keyspace).stream().map(TcpProxy::address).toList();
    }

    /** Starts holders at the follower, injects a fault, and names those who lose their leases. */
    private List<String> lostBy(Runnable fault, List<Supplier<LeaseHolder>> starts) {
        List<TcpProxy> ofOthers = new ArrayList<>();
        for (List<TcpProxy> all : proxies.values())
            all.stream().filter(its -> all.indexOf(its) != follower).forEach(ofOthers::add);
        ofOthers.forEach(TcpProxy::hold);
        List<CompletableFuture<LeaseHolder>> started;
        try (var threads = Executors.newCachedThreadPool()) {
            started =
                    starts.stream()
                            .map(its -> CompletableFuture.supplyAsync(its, threads))
                            .toList();
        }
        try {
            List<LeaseHolder> holders = started.stream().map(CompletableFuture::join).toList();
            Eventually.holds(
                    () -> holders.forEach(its -> assertTrue(its.isRenewed(), its::toString)));
            assertEquals(List.of(), lost(holders), "lost without a fault");
            ofOthers.forEach(TcpProxy::release);
            fault.run();
            // A renewal that was under way at the fault proves nothing.
            long afterFault = System.nanoTime() + Duration.ofSeconds(1).toNanos();
            for (LeaseHolder holder : holders)
                Eventually.holds(() ->
                        assertTrue(
                                holder.isLost() || holder.isRenewedSince(afterFault),
                                holder::toString));
            return lost(holders);
        } finally {
            for (var holder : started)
                holder.thenAccept(LeaseHolder::close).exceptionally(_ -> null).join();
        }
    }

    private static List<String> lost(List<LeaseHolder> holders) {
        return holders.stream().filter(LeaseHolder::isLost).map(LeaseHolder::toString).toList();
    }

    /** This is why the test above freezes with long leases: a frozen member ends no stream. */
    @Test
    void etcdLosesShortLeasesAtAFrozenFollower() {
        Path directory = Distribution.freshDirectory("follower-leases-etcd");
        List<NodeProcess> members =
                IntStream.range(0, MEMBERS).mapToObj(i -> startEtcd(i, directory)).toList();
        try (var first = EtcdClient.with(clientAddress(0))) {
            var none = Etcd.Empty.getDefaultInstance();
            first.put(EtcdClient.bytes("k"), EtcdClient.bytes("there is a leader"));
            var status = first.call(MaintenanceGrpc.getStatusMethod(), none);
            follower = status.getLeader() == status.getHeader().getMemberId() ? 1 : 0;
        }
        List<Supplier<LeaseHolder>> holders = new ArrayList<>(etcdHolders("default", SHORT));
        holders.addAll(etcdHolders("default", LONG));
        assertEquals(
                List.of("etcdctl in default with PT5S", "jetcd in default with PT5S"),
                lostBy(members.get(follower)::pause, holders));
    }

    private String clientAddress(int member) {
        return sockets.get(member).address() + ":" + ChaosTarget.CLIENTS;
    }

    private String peerUrl(int member) {
        return "http://" + sockets.get(member).address() + ":" + ChaosTarget.PEERS;
    }

    private NodeProcess startEtcd(int member, Path directory) {
        String name = "e" + member;
        String all =
                IntStream.range(0, MEMBERS)
                        .mapToObj(i -> "e" + i + "=" + peerUrl(i))
                        .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(sockets.get(member).environment().launcher());
        command.addAll(
                List.of(
                        RequiredTools.find("etcd", "etcd-server").toString(),
                        "--name=" + name,
                        "--data-dir=" + directory.resolve(name),
                        "--listen-client-urls=http://" + clientAddress(member),
                        "--advertise-client-urls=http://" + clientAddress(member),
                        "--listen-peer-urls=" + peerUrl(member),
                        "--initial-advertise-peer-urls=" + peerUrl(member),
                        "--initial-cluster=" + all));
        var process =
                new NodeProcess(name, clientAddress(member), directory.resolve(name + ".log"));
        process.start(command);
        opened.add(process::killAndWait);
        return process;
    }
}
