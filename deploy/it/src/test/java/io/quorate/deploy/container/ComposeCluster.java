package io.quorate.deploy.container;

import io.quorate.deploy.harness.NodeHttpClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.testkit.process.FreePorts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The cluster of {@code docker-compose.yml}, as a user starts it, under a project name and ports of
 * its own. Closing it removes its containers, its network and its volumes. Used by one thread.
 */
final class ComposeCluster implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final String project;
    private final List<Path> files =
            new ArrayList<>(List.of(Image.CONTEXT.resolveSibling("docker-compose.yml")));
    private final Map<String, String> environment = new TreeMap<>();
    private final List<String> nodes;

    /**
     * Starts all nodes and waits until each is healthy.
     *
     * @param name distinct for each cluster of this process
     */
    ComposeCluster(String name) {
        this(name, Image.VERSION);
    }

    /** The same, from the image of another version. */
    ComposeCluster(String name, String version) {
        this(name, version, List.of());
    }

    /** The same with mutual TLS. Its metrics can still be read in plain text. */
    static ComposeCluster withTls(String name) {
        return new ComposeCluster(
                name, Image.VERSION, List.of(Image.CONTEXT.resolve("compose/tls.yml")));
    }

    /** Starts the service of {@code backup.yml} with these variables. */
    void addBackups(Map<String, String> variables) {
        files.add(Image.CONTEXT.resolve("compose/backup.yml"));
        environment.putAll(variables);
        compose("up", "--no-build", "--no-deps", "--detach", "backup").orFail();
    }

    private ComposeCluster(String name, String version, List<Path> overrides) {
        files.addAll(overrides);
        environment.put("KVD_HTTP_TLS", "both");
        project = Image.tag().replaceFirst(":it-", "-it-") + "-" + name;
        nodes = List.of("n1", "n2", "n3");
        environment.put("QUORATE_VERSION", version);
        for (int i = 1; i <= nodes.size(); i++) {
            environment.put("QUORATE_CLIENT_PORT_" + i, Integer.toString(FreePorts.take()));
            environment.put("QUORATE_HTTP_PORT_" + i, Integer.toString(FreePorts.take()));
        }
        try {
            compose("up", "--no-build", "--detach").orFail();
            nodes.forEach(this::awaitHealthy);
        } catch (Throwable failed) {
            close();
            throw failed;
        }
    }

    List<String> nodes() {
        return nodes;
    }

    /** Where the host reaches all nodes: host:port, with commas between. */
    String endpoints() {
        return nodes.stream().map(this::endpoint).collect(Collectors.joining(","));
    }

    /** Where the host reaches one node: host:port. */
    String endpoint(String node) {
        return published("QUORATE_CLIENT_PORT_", node);
    }

    private String published(String variable, String node) {
        return "127.0.0.1:" + environment.get(variable + (nodes.indexOf(node) + 1));
    }

    /** From now on its containers are made from the image of another version. */
    void setVersion(String version) {
        environment.put("QUORATE_VERSION", version);
    }

    /** Runs {@code docker-compose} on this cluster. */
    Docker.Result compose(String... arguments) {
        List<String> command = new ArrayList<>(List.of("docker-compose"));
        command.addAll(List.of("--project-name", project));
        for (Path file : files) command.addAll(List.of("--file", file.toString()));
        command.addAll(List.of(arguments));
        return Docker.run(environment, command);
    }

    /** Runs a program in a node's container. */
    Docker.Result exec(String node, String... program) {
        List<String> arguments = new ArrayList<>(List.of("exec", "-T", node));
        arguments.addAll(List.of(program));
        return compose(arguments.toArray(String[]::new));
    }

    /** Runs a patient {@code kvctl} in a node's container. It must succeed. */
    Docker.Result kvctl(String node, String... arguments) {
        List<String> command = new ArrayList<>(List.of("kvctl", "--timeout", "60s"));
        command.addAll(List.of(arguments));
        return exec(node, command.toArray(String[]::new)).orFail();
    }

    /** Waits until a node leads, and returns it. */
    String awaitLeader() {
        List<String> found = new ArrayList<>();
        if (!Polling.within(
                DEADLINE,
                PAUSE,
                () -> nodes.stream().anyMatch(node -> leads(node) && found.add(node))))
            throw new AssertionError("no node leads in " + DEADLINE);
        return found.getFirst();
    }

    private boolean leads(String node) {
        try (var http = new NodeHttpClient(published("QUORATE_HTTP_PORT_", node))) {
            return http.leads();
        }
    }

    /** What the engine knows of a node's container, by a template such as {@code {{.State}}}. */
    String inspect(String node, String template) {
        return Docker.run("inspect", "--format", template, container(node))
                .orFail()
                .output()
                .strip();
    }

    /** The id of a node's container. */
    String container(String node) {
        return Docker.run(
                        "ps",
                        "--all",
                        "--quiet",
                        "--filter",
                        "label=com.docker.compose.project=" + project,
                        "--filter",
                        "label=com.docker.compose.service=" + node)
                .orFail()
                .output()
                .strip();
    }

    /** Waits until the image's own health check says so. */
    void awaitHealthy(String node) {
        BooleanSupplier isHealthy =
                () -> inspect(node, "{{.State.Health.Status}}").equals("healthy");
        if (!Polling.within(DEADLINE, PAUSE, isHealthy))
            throw new AssertionError(node + " is not healthy in " + DEADLINE + "\n" + log(node));
    }

    /** What a node has said. */
    String log(String node) {
        return Docker.run("logs", container(node)).orFail().output();
    }

    @Override
    public void close() {
        try {
            for (String node : nodes) {
                try (var http = new NodeHttpClient(published("QUORATE_HTTP_PORT_", node))) {
                    if (http.isReady()) http.awaitIdle();
                }
            }
        } finally {
            compose("down", "--volumes", "--timeout", "1");
        }
    }
}
