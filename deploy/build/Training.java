import io.quorate.testkit.process.NodeProcess;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs the common commands against a cluster of three on loopback, and records which classes each
 * of the two programs loads. It stops and restarts the leader while the others run. So the nodes
 * lead, follow, hand over, vote and redirect callers. Otherwise a node would load the classes for
 * this only when a leader is gone and all clients wait.
 */
final class Training {

    private static final Duration START_DEADLINE = Duration.ofSeconds(60);
    private static final int NODES = 3;

    /** Below the ports of outgoing connections, which could take the port of a stopped node. */
    private static final int FIRST_PORT = 10_000;

    /** The commands whose classes are recorded: one of each kind that people wait for. */
    private static final List<List<String>> COMMANDS =
            List.of(
                    List.of("put", "key", "value"),
                    List.of("get", "key"),
                    List.of("range", "--prefix", "k", "-o", "json"),
                    List.of("status"));

    /** A machine that runs a build may be busy. */
    private static final String CALL_TIMEOUT = "1m";

    /** At its usual low priority, the compiler would get no turn while three nodes start. */
    private static final String QUICK_COMPILER =
            "-XX:TieredStopAtLevel=1 -XX:CompilerThreadPriority=0 ";

    private final Path home;
    private final Path work;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> ofServer = new LinkedHashSet<>();
    private final Set<String> ofClient = new LinkedHashSet<>();

    /** Another build on this machine likely begins elsewhere. */
    private int nextPort = FIRST_PORT + (int) (ProcessHandle.current().pid() % 400) * 10;

    /**
     * @param home the distribution
     * @param work a directory for temporary files; emptied at the beginning
     */
    Training(Path home, Path work) {
        this.home = home;
        this.work = work;
    }

    /** Writes {@code kvd.classlist} and {@code kvctl.classlist} to the work directory. */
    void run() throws IOException, InterruptedException {
        Assemble.deleteTree(work);
        Files.createDirectories(work);
        for (int i = 0; i < NODES; i++) nodes.add(new Node("n" + i));
        try {
            for (Node node : nodes) node.start();
            for (Node node : nodes) node.awaitReady();
            // One of two nodes is a follower, which redirects the write.
            kvctl(nodes.getLast(), COMMANDS.getFirst());
            Tasks.runAll(COMMANDS, command -> kvctl(nodes.getFirst(), command));
            for (Node node : nodes) commands(node);
            restartLeader();
            for (Node node : nodes) node.stop();
        } finally {
            for (Node node : nodes) node.process.killAndWait();
        }
        Files.write(work.resolve("kvd.classlist"), ofServer);
        Files.write(work.resolve("kvctl.classlist"), ofClient);
    }

    private void restartLeader() throws IOException {
        List<Node> leaders = new ArrayList<>();
        nodes.getFirst()
                .process
                .await(
                        START_DEADLINE,
                        "has a leader",
                        () -> leaders.addAll(nodes.stream().filter(Node::leads).toList()));
        Node leader = leaders.getFirst();
        leader.stop();
        for (Node other : nodes) {
            if (other != leader) commands(other);
        }
        leader.start();
        leader.awaitReady();
    }

    /** Sends the commands to one node. A follower redirects those that only the leader serves. */
    private void commands(Node node) throws IOException {
        for (List<String> command : COMMANDS) InProcessKvctl.run(arguments(node, command));
        node.process.page("/metrics");
    }

    private static List<String> arguments(Node node, List<String> command) {
        var arguments =
                new ArrayList<>(List.of("--endpoints", node.clients(), "--timeout", CALL_TIMEOUT));
        arguments.addAll(command);
        return arguments;
    }

    /** Runs one command in a process of its own, and records its classes. */
    private void kvctl(Node node, List<String> command) throws IOException, InterruptedException {
        Path list = work.resolve(command.getFirst() + ".classlist");
        List<String> run = new ArrayList<>();
        run.add(home.resolve("bin/kvctl").toString());
        run.addAll(arguments(node, command));
        Assemble.run(run, "KVCTL_JAVA_OPTS", dumpTo(list));
        add(list, ofClient);
    }

    /** A node of the cluster, which can be stopped and restarted. */
    private final class Node {

        private final String id;
        private final int client = freePort();
        private final int peer = freePort();
        private final int http = freePort();
        private final Path list;
        private final NodeProcess process;

        Node(String id) throws IOException {
            this.id = id;
            this.process = new NodeProcess(id, "127.0.0.1:" + http, work.resolve(id + ".log"));
            this.list = work.resolve(id + ".classlist");
        }

        String clients() {
            return "127.0.0.1:" + client;
        }

        private String peers() {
            return "127.0.0.1:" + peer;
        }

        void start() {
            List<String> members =
                    nodes.stream().map(node -> node.id + "=" + node.peers()).toList();
            List<String> command =
                    List.of(
                            home.resolve("bin/kvd").toString(),
                            "--id",
                            id,
                            "--initial-cluster",
                            String.join(",", members),
                            "--data-dir",
                            work.resolve(id).toString(),
                            "--client-listen",
                            clients(),
                            "--peer-listen",
                            peers(),
                            "--http-listen",
                            "127.0.0.1:" + http,
                            "--journal-segment-size",
                            "8MiB");
            process.start(
                    command,
                    variables -> {
                        variables.keySet().removeIf(name -> name.startsWith("KV"));
                        variables.put("KVD_JAVA_OPTS", QUICK_COMPILER + dumpTo(list));
                    });
        }

        void awaitReady() {
            process.awaitReady(START_DEADLINE);
        }

        boolean leads() {
            return process.metric("quorate_server_is_leader").orElse(0) == 1;
        }

        /** Stops it by SIGTERM, so that it hands its leadership over. */
        void stop() throws IOException {
            process.terminate();
            add(list, ofServer);
        }
    }

    private static synchronized void add(Path list, Set<String> union) throws IOException {
        for (String line : Files.readAllLines(list)) {
            if (!linksAnOldClass(line)) union.add(withoutNumber(line));
        }
    }

    /**
     * picocli is compiled for Java 5. The JVM archives such old classes only if nothing links them.
     * Resolving their constants would link them.
     */
    private static boolean linksAnOldClass(String line) {
        return line.startsWith("@cp picocli");
    }

    /** Each list numbers its classes differently. Only custom class loaders need the numbers. */
    private static String withoutNumber(String line) {
        int number = line.indexOf(" id: ");
        return number < 0 || line.startsWith("@") ? line : line.substring(0, number);
    }

    private static String dumpTo(Path list) {
        return "-XX:DumpLoadedClassList=" + list;
    }

    private int freePort() throws IOException {
        try (var socket = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (BindException taken) {
            return freePort();
        }
    }
}
