package io.quorate.deploy.harness;

import io.quorate.testkit.process.EmbeddedRuntime;
import io.quorate.testkit.process.NodeProcess;
import io.quorate.testkit.process.NodeRunner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One node: a data directory and addresses that stay, and the {@code kvd} that runs on them, which
 * may be killed and started again. That is a process, or a node in this JVM if the test has {@link
 * EmbeddedNodes}. Used by one thread.
 */
public final class KvdNode implements AutoCloseable {

    private static final Duration START_DEADLINE = Duration.ofMinutes(2);
    private static final Duration PAUSE_MAX = Duration.ofMillis(400);
    private static final Pattern CLUSTER_NAME = Pattern.compile("--cluster-name[= ](\\S+)");

    /** The election timeout and the heartbeat of a node. */
    @SuppressWarnings("ImmutableEnumChecker")
    enum Timeouts {
        /** The defaults of {@code kvd}. */
        SHIPPED,
        /** Longer than the defaults: a busy machine may stop a process for a third of a second. */
        SHORT("--election-timeout", "1s", "--heartbeat", "100ms"),
        /** A leader keeps its place through a stall of some seconds. */
        LONG("--election-timeout", "5s", "--heartbeat", "100ms");

        private final List<String> flags;

        Timeouts(String... flags) {
            this.flags = List.of(flags);
        }
    }

    private final String id;
    private final Path dataDir;
    private final Path log;
    private final List<String> moreFlags;
    private final NodeEnvironment environment;
    private final NodeHttpClient http;
    private final NodeRunner runner;
    private volatile boolean isKilled;
    private Path distribution = Distribution.home();
    private Timeouts timeouts = Timeouts.SHORT;

    /** The cluster that its certificate names; empty while it has none. */
    private Optional<String> certifiedFor = Optional.empty();

    /** A node that keeps its data and log under a directory. Nothing runs yet. */
    public KvdNode(String id, Path directory, String... moreFlags) {
        this(id, directory, NodeEnvironment.onLoopback(), moreFlags);
    }

    /** A node that keeps its log under a directory and all else at its place. Nothing runs yet. */
    public KvdNode(String id, Path directory, NodeEnvironment environment, String... moreFlags) {
        this.id = id;
        this.moreFlags = List.of(moreFlags);
        this.dataDir = environment.dataDir().orElse(directory.resolve(id));
        this.log = directory.resolve(id + ".log");
        this.environment = environment;
        this.http = new NodeHttpClient(address(environment.httpPort()));
        this.runner =
                EmbeddedNodes.Switch.isOn()
                        ? EmbeddedRuntime.find().orElseThrow().node(id, http.address(), log)
                        : new NodeProcess(id, http.address(), log);
    }

    private String address(int port) {
        return environment.host() + ":" + port;
    }

    /** A node with another id, on the same disk. Nothing runs yet. */
    KvdNode onSameDisk(String otherId) {
        NodeEnvironment onItsDisk = NodeEnvironment.onLoopback().withData(dataDir);
        return new KvdNode(otherId, log.getParent(), onItsDisk, moreFlags.toArray(String[]::new));
    }

    public String id() {
        return id;
    }

    public Path dataDir() {
        return dataDir;
    }

    /** Where clients reach it: host:port. */
    public String clientAddress() {
        return address(environment.clientPort());
    }

    /** Where its peers reach it: host:port. */
    public String peerAddress() {
        return address(environment.peerPort());
    }

    /** Its HTTP address: host:port. */
    public String httpAddress() {
        return http.address();
    }

    /** A client of its HTTP endpoints, which are at the same address after each start. */
    public NodeHttpClient http() {
        return http;
    }

    /** Its part of {@code --initial-cluster}. */
    public String member() {
        return id + "=" + peerAddress();
    }

    /** The flags of this node in a cluster. */
    public List<String> flags(String initialCluster) {
        return flags("--initial-cluster", initialCluster);
    }

    private List<String> flags(String how, String cluster) {
        List<String> flags = new ArrayList<>(ownFlags());
        flags.addAll(List.of(how, cluster));
        flags.addAll(timeouts.flags);
        return flags;
    }

    /** The flags for its id, its disk and its listeners. They name no cluster and no timeouts. */
    public List<String> ownFlags() {
        return List.of(
                "--id",
                id,
                "--data-dir",
                dataDir.toString(),
                "--client-listen",
                clientAddress(),
                "--peer-listen",
                peerAddress(),
                "--http-listen",
                httpAddress(),
                "--journal-segment-size",
                "8MiB");
    }

    /** Sets its timeouts from its next start on. */
    void setTimeouts(Timeouts timeouts) {
        this.timeouts = timeouts;
    }

    Timeouts timeouts() {
        return timeouts;
    }

    /** From its next start on it runs another distribution's {@code kvd}. */
    public void install(Path distribution) {
        var _ = process();
        this.distribution = distribution;
    }

    /** Starts it, with flags that are for this start alone; does not wait until it is ready. */
    public void start(String initialCluster, String... extraFlags) {
        startWith(flags(initialCluster), extraFlags);
    }

    /** Starts it as a node that waits to be added; does not wait for that. */
    void join(String clientAddresses, String... extraFlags) {
        startWith(flags("--join", clientAddresses), extraFlags);
    }

    /** Starts it with exactly these flags, and the timeouts of all nodes here. */
    public void startAs(List<String> flags) {
        startWith(flags, Timeouts.SHORT.flags.toArray(String[]::new));
    }

    /** Starts it with exactly these flags. */
    public void startWith(List<String> flags, String... extraFlags) {
        List<String> command = new ArrayList<>(environment.launcher());
        if (runner instanceof NodeProcess)
            command.add(Distribution.program(distribution, "kvd").toString());
        command.addAll(flags);
        command.addAll(List.of(extraFlags));
        command.addAll(moreFlags);
        Map<String, String> tls = TestCertificates.isOn() ? prepareTls(command) : Map.of();
        Consumer<Map<String, String>> variables =
                all -> {
                    all.put("KVD_ENGINE", Distribution.engine());
                    if (isThisBuild()) all.put("KVD_PASSWORD_ROUNDS", "1000");
                    all.putAll(tls);
                    all.putAll(environment.environment());
                };
        if (runner instanceof NodeProcess) runner.start(command, variables);
        else NodeLogs.startWith(log, () -> runner.start(command, variables));
        isKilled = false;
    }

    private Map<String, String> prepareTls(List<String> command) {
        Matcher named = CLUSTER_NAME.matcher(String.join(" ", command));
        var cluster = Optional.of(named.find() ? named.group(1) : "quorate");
        if (!cluster.equals(certifiedFor)) {
            certifiedFor = cluster;
            renewCertificate();
        }
        return TestCertificates.kvdVariables(tlsDirectory().toString());
    }

    /** Where its certificate is, if the tests run with TLS. */
    public Path tlsDirectory() {
        return log.resolveSibling(id + "-tls");
    }

    /** It must have started with TLS. */
    public void renewCertificate() {
        TestCertificates.get()
                .issueToNode(tlsDirectory(), certifiedFor.orElseThrow(), id, environment.host());
    }

    /** The process that runs, or ran last. */
    public long pid() {
        return process().pid();
    }

    private NodeProcess process() {
        if (runner instanceof NodeProcess process) return process;
        throw new IllegalStateException(id + " is no process: take @EmbeddedNodes off this test");
    }

    public boolean isAlive() {
        return runner.isAlive();
    }

    /** Waits until it serves linearizable reads. It catches up under the full load. */
    public void awaitReady() {
        awaitLive();
        await(START_DEADLINE, "is ready", this::isReady);
    }

    /** Waits until its liveness probe passes, with or without a quorum. */
    public void awaitLive() {
        LoadThrottle.during(
                () -> await(START_DEADLINE, "is live", () -> http.page("/livez").isPresent()));
    }

    /**
     * Waits until it holds nothing for clients. An earlier release lacks the gauges, and passes.
     */
    public void awaitIdle() {
        if (isThisBuild()) http.awaitIdle();
    }

    private boolean isThisBuild() {
        return distribution.equals(Distribution.home());
    }

    public boolean isReady() {
        return http.isReady();
    }

    /** Whether it takes itself for the leader of group 1; false if it does not respond. */
    public boolean leads() {
        return http.leads();
    }

    /** The sum of a metric over all labels; 0 if it does not respond or has none. */
    public double metric(String name) {
        return http.metric(name, NodeHttpClient.LONG_TIMEOUT);
    }

    /** Its whole log file, of all its starts. */
    public String log() {
        return runner.log();
    }

    /** SIGSTOP: it stands still, and its connections stay open, until {@link #resume}. */
    public void pause() {
        if (!isAlive()) throw new AssertionError(id + " has ended:\n" + log());
        runner.pause();
    }

    /** SIGCONT. */
    public void resume() {
        if (!isAlive()) throw new AssertionError(id + " has ended:\n" + log());
        runner.resume();
    }

    /** What is live on its heap: what a full collection leaves of it, in bytes. */
    public long liveHeapBytes() {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return ProcessStats.liveHeapBytes(jcmd, pid());
    }

    /** What it takes of the machine's memory, in bytes. */
    public long residentBytes() {
        return ProcessStats.residentBytes(pid());
    }

    /** SIGKILL. A process may take a moment to end. */
    public void kill() {
        isKilled = true;
        runner.kill();
    }

    /**
     * Kills some nodes before any of them sees another one end. The kill of an embedded node waits
     * for its end, so those are paused first.
     */
    public static void killAtOnce(List<KvdNode> nodes) {
        for (KvdNode node : nodes) if (!(node.runner instanceof NodeProcess)) node.runner.pause();
        nodes.forEach(KvdNode::kill);
    }

    /** A killed process is alive for a moment more. */
    boolean isAliveAndNotKilled() {
        return isAlive() && !isKilled;
    }

    /** Waits for the end of a node that was killed or ends by itself, and gives its exit code. */
    public int awaitEnd() {
        return runner.awaitEnd();
    }

    /** SIGTERM, and waits for the orderly end. */
    public int terminate() {
        return runner.terminate();
    }

    /** Deletes all its data. It must be down. */
    public void wipe() {
        if (isAlive()) throw new IllegalStateException(id + " runs");
        Distribution.deleteTree(dataDir);
    }

    /** Deletes its file of known peers. It must be down. */
    public void deleteKnownPeers() {
        if (isAlive()) throw new IllegalStateException(id + " runs");
        try {
            Files.delete(dataDir.resolve("peers"));
        } catch (IOException cannotDelete) {
            throw new UncheckedIOException(cannotDelete);
        }
    }

    /** Kills what runs. The data and the log stay. */
    @Override
    public void close() {
        if (isAlive()) {
            kill();
            awaitEnd();
        }
        http.close();
    }

    /**
     * Waits for a condition about this node to become true, while it runs. It pauses longer after a
     * costly check, such as one for the metrics, so that the node gets on with its work.
     */
    public void await(Duration deadline, String description, BooleanSupplier condition) {
        runner.await(deadline, PAUSE_MAX, description, condition);
    }

    /** The body of a page, if the status is 200. */
    public Optional<String> page(String path) {
        return http.page(path, NodeHttpClient.LONG_TIMEOUT);
    }
}
