package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.boot.config.KvdCommandLine;
import io.quorate.boot.config.KvdConfig;
import io.quorate.testkit.process.FreePorts;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Command lines of nodes that run in tests. */
public final class NodeFlags {

    private NodeFlags() {}

    /**
     * The node n1, on ports that are free.
     *
     * @param others each is the address of another first member
     */
    public static List<String> of(Path directory, String... others) {
        var cluster = new StringBuilder("n1=" + freeAddress());
        for (int i = 0; i < others.length; i++) {
            cluster.append(",n").append(i + 2).append('=').append(others[i]);
        }
        return member("n1", cluster.toString(), directory);
    }

    /** The nodes from n1 on, each in a directory of its name. */
    public static List<List<String>> ofCluster(Path parent, int size) {
        List<String> ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        String cluster =
                ids.stream().map(id -> id + "=" + freeAddress()).collect(Collectors.joining(","));
        return ids.stream().map(id -> member(id, cluster, parent.resolve(id))).toList();
    }

    /** The settings of a command line that starts a node. */
    public static KvdConfig config(List<String> flags) {
        var action = KvdCommandLine.read(flags, Map.of());
        return assertInstanceOf(KvdCommandLine.Action.Run.class, action).config();
    }

    private static List<String> member(String id, String cluster, Path directory) {
        return List.of(
                "--id=" + id,
                "--initial-cluster=" + cluster,
                "--client-listen=" + freeAddress(),
                "--http-listen=" + freeAddress(),
                "--election-timeout=1s",
                "--journal-segment-size=8MiB",
                "--password-rounds=1000",
                "--data-dir=" + directory);
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.take();
    }
}
