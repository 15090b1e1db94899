package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code deploy/bench/run.sh} for a test. */
final class BenchScript {
    private BenchScript() {}

    /** Returns the output. Each of {@code whole} is one argument, and may contain spaces. */
    static String run(Path temporary, String words, String... whole) {
        String script = Distribution.project().resolve("deploy/bench/run.sh").toString();
        var command = new ArrayList<>(List.of("env", "TMPDIR=" + temporary, script));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of(whole));
        return SystemCommands.run(command);
    }

    static List<String> tableRows(String output) {
        return output.lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> line.replace("| ", ""))
                .toList();
    }
}
