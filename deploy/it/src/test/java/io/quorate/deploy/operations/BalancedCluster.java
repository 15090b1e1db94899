package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.client.GroupStatus;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;
import io.quorate.client.Ring;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The nodes behind their balancer, and {@code kvctl} to ask them. For one thread. */
final class BalancedCluster implements AutoCloseable {

    static final int SIZE = 5;

    /** The site of a node that names none. */
    private static final String DEFAULT_SITE = "default";

    /** A command that takes longer is worth a line. */
    private static final Duration SLOW = Duration.ofSeconds(5);

    final BalancerNetwork network;

    /** For logs and backups. It stays. */
    final Path directory;

    /** The operator's own, through the balancer. It lives as long as the cluster. */
    final KvClient client;

    final ClusterUsers users;

    /** The primary site. */
    String site = DEFAULT_SITE;

    private final String name;
    private final List<OperatedMember> members = new ArrayList<>();
    private final List<OperatedMember> machines = new ArrayList<>();
    private int disks;
    private int ids;
    private String clusterName = "";

    /** Nothing runs yet. */
    BalancedCluster(String name, BalancerNetwork.Access access) {
        this.name = name;
        directory = Distribution.freshDirectory(name);
        network = new BalancerNetwork(access);
        client = LongTimeoutClient.of(network.address());
        users = new ClusterUsers(client, network.address(), directory);
    }

    /** An id that the cluster has never had. */
    String newId() {
        return "n" + ++ids;
    }

    /** A node on an empty disk. It does not run, and is no member yet. */
    OperatedMember provision(String id) {
        machines.add(
                new OperatedMember(
                        id, new MemberDisk(name, ++disks), directory, network::advertised));
        users.memberFlags().forEach(machines.getLast()::addClusterFlags);
        return machines.getLast();
    }

    /** Starts a new cluster, with flags for the first start, and waits until it is ready. */
    void bootstrap(List<String> ids, String... once) {
        ids.forEach(id -> addMember(provision(id)));
        clusterName = "c" + disks;
        site = DEFAULT_SITE;
        String initial = joined(member -> member.process().member());
        for (OperatedMember member : members) {
            member.addClusterFlags("--initial-cluster=" + initial, nameFlag());
            member.start(once);
        }
        members.forEach(member -> member.process().awaitReady());
    }

    /** Starts a node that is to be added. Does not wait. */
    void startJoining(OperatedMember node, String itsSite) {
        node.addClusterFlags("--join=" + network.address() + "," + endpoints(), nameFlag());
        if (!itsSite.equals(DEFAULT_SITE)) node.addClusterFlags("--site=" + itsSite);
        node.start();
    }

    /** A restored cluster has a new name. */
    private String nameFlag() {
        return "--cluster-name=" + clusterName;
    }

    void addMember(OperatedMember member) {
        members.add(member);
        updateBalancer();
    }

    /** Ends a node that will not start again. */
    void discard(OperatedMember member) {
        members.remove(member);
        machines.remove(member);
        updateBalancer();
        member.close();
    }

    void updateBalancer() {
        network.balanceOver(members.stream().map(it -> it.process().clientAddress()).toList());
    }

    List<OperatedMember> members() {
        return List.copyOf(members);
    }

    List<String> ids() {
        return members.stream().map(member -> member.id).toList();
    }

    OperatedMember member(String id) {
        return members.get(ids().indexOf(id));
    }

    Ring ring(KeyspaceKind kind) {
        return client.keyspaces().describe(kind.keyspace()).keyspace().ring().orElseThrow();
    }

    /** The groups of a placed or partitioned keyspace. */
    List<Placement.Group> placedGroups(KeyspaceKind kind) {
        return placedGroups(kind.keyspace());
    }

    List<Placement.Group> placedGroups(String keyspace) {
        List<Placement.Group> groups =
                client.placement().status().groups().stream()
                        .filter(group -> group.keyspace().equals(keyspace))
                        .toList();
        assertFalse(groups.isEmpty(), () -> "no group of " + keyspace + " is listed");
        return groups;
    }

    GroupStatus group(KeyspaceKind kind) {
        int number = client.groups().of(kind.keyspace());
        return client.groups().list().groups().stream()
                .filter(group -> group.number() == number)
                .findAny()
                .orElseThrow(() ->
                        new AssertionError("the group of " + kind.keyspace() + " is not listed"));
    }

    /** Runs {@code kvctl} through the balancer. The arguments have spaces between them. */
    ProgramResult kvctl(String arguments) {
        return kvctlAt(network.address(), arguments);
    }

    /** Runs a command as {@link Eventually#hasKnownOutcome} does. */
    void change(String command) {
        Eventually.hasKnownOutcome(() -> kvctl(command));
    }

    String endpoints() {
        return joined(member -> member.process().clientAddress());
    }

    static ProgramResult kvctlAt(String endpoints, String arguments) {
        ProgramResult ended = InProcessKvctl.kvctl(endpoints, arguments.strip().split(" +", -1));
        if (ended.took().compareTo(SLOW) > 0) {
            System.out.printf("  kvctl %s took %d s%n", arguments, ended.took().toSeconds());
        }
        return ended;
    }

    /** What a command prints as JSON. It must succeed. */
    JsonNode query(String arguments) {
        ProgramResult ended = kvctl(arguments + " -o json");
        assertEquals(0, ended.exitCode(), () -> "kvctl " + arguments + ": " + ended);
        return json(ended.text());
    }

    static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    /** The texts in a JSON list, sorted. */
    static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asString).sorted().toList();
    }

    private String joined(Function<OperatedMember, String> part) {
        return members.stream().map(part).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        client.close();
        machines.forEach(OperatedMember::close);
        users.close();
        network.close();
    }
}
