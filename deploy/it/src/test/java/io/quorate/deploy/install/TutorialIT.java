package io.quorate.deploy.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The archive, unpacked outside the checkout, runs its own tutorial in one shell. Only the ports
 * and the timeouts differ from the page.
 */
@Timeout(300)
class TutorialIT {

    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n(.*?)```");

    /** Revisions, the names of writes, and what the attempts of a command have met. */
    private static final String VARYING = "revision \\d+|(?<=n\\d\\.)\\w+:\\d+|\\(127.*\\)";

    /** Prints a command and its exit code as the page does, and stops the nodes at any end. */
    private static final String SCRIPT =
            """
            playground=$PWD/bin/playground.sh
            trap '"$playground" --stop --port "$PORT" > /dev/null' EXIT
            step() {
                printf '$ %s\\n' "$1"
                local command=${1//playground.sh/playground.sh --port $PORT} i
                for i in 1 2 3; do command=${command//:710$i/:$((PORT + i))}; done
                eval "$command" || echo "# exit code $?"
            }
            for line; do step "$line"; done
            """;

    /** The distances of the playground's ports from {@code --port}. */
    private static final List<Integer> OFFSETS = List.of(1, 2, 3, 101, 102, 103, 201, 202, 203);

    @TempDir private Path directory;

    @Test
    void theCommandsPrintWhatThePageShows() throws IOException, InterruptedException {
        Path home = unpack();
        String transcript =
                BLOCK.matcher(Files.readString(home.resolve("docs/users/tutorial.md")))
                        .results()
                        .map(block -> block.group(1))
                        .collect(Collectors.joining());
        List<String> commands =
                transcript
                        .lines()
                        .filter(line -> line.startsWith("$ "))
                        .map(line -> line.substring(2))
                        .toList();
        assertTrue(commands.size() >= 15, transcript);

        String printed = run(home, commands);

        assertEquals(transcript.replaceAll(VARYING, "*"), printed.replaceAll(VARYING, "*"));
    }

    private Path unpack() throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve("quorate"));
        String archive = Distribution.archive().toString();
        var tar = new ProcessBuilder("tar", "--strip-components=1", "-xzf", archive);
        assertEquals(0, tar.directory(home.toFile()).inheritIO().start().waitFor());
        return home;
    }

    /** Returns a value for {@code --port}. No other test gets any of the playground's ports. */
    private static int takePorts() {
        Set<Integer> taken = new HashSet<>();
        while (true) {
            int last = FreePorts.take();
            taken.add(last);
            int port = last - OFFSETS.getLast();
            if (OFFSETS.stream().allMatch(offset -> taken.contains(port + offset))) return port;
        }
    }

    private String run(Path home, List<String> commands) throws IOException, InterruptedException {
        int port = takePorts();
        Path printed = directory.resolve("printed");
        var shell = new ProcessBuilder("bash", "-c", SCRIPT, "tutorial");
        shell.command().addAll(commands);
        shell.directory(home.toFile()).redirectErrorStream(true).redirectOutput(printed.toFile());
        var environment = shell.environment();
        environment.remove("KVCTL_CONTEXT");
        // With the default, each short stall of a busy machine would cause an election.
        environment.put("KVD_ELECTION_TIMEOUT", "2s");
        environment.put("PORT", Integer.toString(port));
        environment.put("TMPDIR", directory.toString());
        environment.put("KVCTL_TIMEOUT", "20s");
        environment.put(
                "KVCTL_ENDPOINTS",
                "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port + 1, port + 2, port + 3));
        Process process = shell.start();
        try {
            process.getOutputStream().close();
            process.waitFor();
        } finally {
            process.destroy();
        }
        return Files.readString(printed);
    }
}
