package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProcessStats;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.NodeProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Nodes on loopback, from n0 on, of Quorate or of another store. Used by one thread. */
final class Cluster implements AutoCloseable {

    /** The nodes of a cluster of the usual size. */
    static final List<Integer> ALL = List.of(0, 1, 2);

    /** A start may include the restore of a large backup. */
    private static final Duration START_DEADLINE = Duration.ofMinutes(10);

    private static final Duration METRIC_DEADLINE = Duration.ofMinutes(10);
    private static final Duration METRIC_PAUSE_MAX = Duration.ofMillis(100);

    /** In a flag, it stands for the id of each node. */
    private static final String OWN_ID = "{id}";

    private final Path directory;
    private final String readyPage;
    private final List<Integer> indexes;
    private final List<String> clientAddresses;
    private final List<String> peerAddresses;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<List<String>> commands = new ArrayList<>();

    private Cluster(Path directory, int members, String readyPage) {
        this.indexes = IntStream.range(0, members).boxed().toList();
        this.clientAddresses = freeAddresses();
        this.peerAddresses = freeAddresses();
        this.directory = directory;
        this.readyPage = readyPage;
    }

    /** Starts a distribution's {@code kvd} with these flags, and waits until all are ready. */
    static Cluster ofKvd(Path home, Path directory, int members, List<String> flags) {
        var cluster = new Cluster(directory, members, "/readyz");
        List<String> httpAddresses = cluster.freeAddresses();
        for (int i : cluster.indexes) {
            var command =
                    new ArrayList<>(
                            List.of(
                                    Distribution.program(home, "kvd").toString(),
                                    "--id=n" + i,
                                    "--data-dir=" + cluster.dataDir(i),
                                    "--client-listen=" + cluster.clientAddresses.get(i),
                                    "--peer-listen=" + cluster.peerAddresses.get(i),
                                    "--http-listen=" + httpAddresses.get(i),
                                    "--initial-cluster=" + cluster.members("")));
            if (flags.stream().anyMatch(flag -> flag.startsWith("--data-dir="))) command.remove(2);
            for (String flag : flags) command.add(flag.replace(OWN_ID, "n" + i));
            cluster.add(httpAddresses.get(i), command);
        }
        cluster.indexes.forEach(cluster::awaitReady);
        return cluster;
    }

    /** Writes the certificates of the nodes and of root, and returns the flag that names them. */
    static String issueCertificates(Path into) {
        String kvctl = Distribution.program("kvctl").toString();
        var command = new ArrayList<>(List.of(kvctl, "cert", "dev", into.toString()));
        for (int i : ALL) command.add("n" + i + "=127.0.0.1");
        SystemCommands.run(command);
        return "--tls-dir=" + into.resolve(OWN_ID);
    }

    /**
     * Repeats a command of kvctl that needs a feature which a new cluster has only after a moment.
     */
    void repeatUntilDone(String words) {
        var command =
                new ArrayList<>(
                        List.of(
                                Distribution.program("kvctl").toString(),
                                "--endpoints=" + endpoints(),
                                "--timeout=60s"));
        command.addAll(List.of(words.split(" ")));
        node(0).await(START_DEADLINE, "does " + words, () -> SystemCommands.succeeds(command));
    }

    /** Starts the {@code etcd} of the path, and waits until all are ready. */
    static Cluster ofEtcd(Path directory, int members, Duration electionTimeout) {
        Scenario.check(
                SystemCommands.succeeds(List.of("etcd", "--version")),
                "no etcd; run: apt-get install etcd-server");
        var cluster = new Cluster(directory, members, "/health");
        for (int i : cluster.indexes) {
            String client = "http://" + cluster.clientAddresses.get(i);
            String peer = "http://" + cluster.peerAddresses.get(i);
            cluster.add(
                    cluster.clientAddresses.get(i),
                    List.of(
                            "etcd",
                            "--name=n" + i,
                            "--data-dir=" + cluster.dataDir(i),
                            "--logger=zap",
                            "--election-timeout=" + electionTimeout.toMillis(),
                            "--quota-backend-bytes=" + (8L << 30),
                            "--listen-client-urls=" + client,
                            "--advertise-client-urls=" + client,
                            "--listen-peer-urls=" + peer,
                            "--initial-advertise-peer-urls=" + peer,
                            "--initial-cluster=" + cluster.members("http://"),
                            "--initial-cluster-token=" + directory.getFileName()));
        }
        cluster.indexes.forEach(cluster::awaitReady);
        return cluster;
    }

    /** Starts the nodes of one of the {@link Rivals}. Its client waits until they are ready. */
    static Cluster ofRival(Store store, Path directory, int members) {
        var cluster = new Cluster(directory, members, "");
        String addresses = String.join(",", cluster.peerAddresses);
        String others = String.join(",", cluster.freeAddresses());
        for (int i : cluster.indexes) {
            var command = new ArrayList<>(Rivals.java(directory));
            command.addAll(
                    List.of(
                            Rivals.className(store),
                            Integer.toString(i),
                            cluster.dataDir(i).toString(),
                            cluster.endpoints(),
                            addresses,
                            others));
            cluster.add(cluster.clientAddresses.get(i), command);
        }
        return cluster;
    }

    private List<String> freeAddresses() {
        return indexes.stream().map(_ -> "127.0.0.1:" + FreePorts.take()).toList();
    }

    private String members(String scheme) {
        return indexes.stream()
                .map(i -> "n" + i + "=" + scheme + peerAddresses.get(i))
                .collect(joining(","));
    }

    private void add(String httpAddress, List<String> command) {
        int i = nodes.size();
        nodes.add(new NodeProcess("n" + i, httpAddress, directory.resolve(i + ".log")));
        commands.add(command);
        start(i);
    }

    NodeProcess node(int i) {
        return nodes.get(i);
    }

    List<Long> pids() {
        return nodes.stream().map(NodeProcess::pid).toList();
    }

    Path dataDir(int i) {
        return directory.resolve("data-" + i);
    }

    List<String> addresses() {
        return clientAddresses;
    }

    String endpoints() {
        return String.join(",", clientAddresses);
    }

    /**
     * The only endpoint for a client that reads. With more, it may go on to a follower while it
     * starts, and a follower's reads cost more than the leader's.
     */
    String leaderEndpoint() {
        return clientAddresses.get(leader());
    }

    /** Does not wait. */
    void start(int i) {
        node(i).start(commands.get(i));
    }

    void awaitReady(int i) {
        node(i).await(START_DEADLINE, "is ready", () -> node(i).page(readyPage).isPresent());
    }

    /** SIGTERM: the node hands over what it leads, and must end well. */
    void stop(int i) {
        if (node(i).terminate() != 0)
            throw new AssertionError("n" + i + " did not end well:\n" + node(i).log());
    }

    /** Waits until a node leads group 1. */
    int leader() {
        List<Integer> alive = indexes.stream().filter(i -> node(i).isAlive()).toList();
        Scenario.check(!alive.isEmpty(), "all nodes have ended");
        List<Integer> found = new ArrayList<>();
        node(alive.getFirst())
                .await(
                        START_DEADLINE,
                        METRIC_PAUSE_MAX,
                        "or another leads",
                        () ->
                                alive.stream()
                                        .anyMatch(i ->
                                                hasReached(i, "quorate_server_is_leader", 1)
                                                        && found.add(i)));
        return found.getFirst();
    }

    void checkLeader(int expected) {
        Scenario.check(
                leader() == expected, "the leader changed: this machine was too busy to tell");
    }

    /** The sum of a metric over all labels; 0 if the node has none. */
    long metric(int i, String name) {
        return (long) node(i).metric(name).orElse(0);
    }

    /** The same over all nodes. */
    long metric(String name) {
        return indexes.stream().mapToLong(i -> metric(i, name)).sum();
    }

    void awaitMetric(int i, String name, long min) {
        node(i).await(
                        METRIC_DEADLINE,
                        METRIC_PAUSE_MAX,
                        "has " + name + " " + min,
                        () -> hasReached(i, name, min));
    }

    private boolean hasReached(int i, String name, long min) {
        return NodeProcess.sum(name, node(i).page("/metrics").orElse("")).orElse(0) >= min;
    }

    /** The processor time that all nodes have taken. If one has ended, the error has its log. */
    Duration cpu() {
        nodes.forEach(node -> node.await(Duration.ZERO, "runs", node::isAlive));
        return pids().stream().map(ProcessStats::cpu).reduce(Duration.ZERO, Duration::plus);
    }

    /** The part of {@link #cpu} that the threads with matching names have taken. */
    Duration threadCpu(String names) {
        return pids().stream()
                .map(pid -> ProcessStats.threadCpu(pid, names))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** The processor time of the nodes' JIT compilers. */
    Duration compilerCpu() {
        return threadCpu("C[12] Compiler.*");
    }

    /** The resident memory of the node that has most. */
    long residentBytesMax() {
        return pids().stream().mapToLong(ProcessStats::residentBytes).max().orElseThrow();
    }

    /** Starts this build's {@code kvctl} against all nodes, with a timeout of a minute. */
    Program kvctl(String words) throws IOException {
        return Program.kvctl(Distribution.home(), endpoints(), words + " --timeout 60s");
    }

    /** Kills the nodes, and deletes their data. */
    @Override
    public void close() {
        nodes.forEach(NodeProcess::killAndWait);
        Distribution.deleteTree(directory);
    }
}
