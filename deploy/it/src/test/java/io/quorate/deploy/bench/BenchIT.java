package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the script as a developer does, so that its class path and the program stay fit. */
@Timeout(300)
class BenchIT {

    @Test
    void aScenarioStartsNodesPrintsItsFiguresAndLeavesNoData() throws IOException {
        Path temporary = Distribution.freshDirectory("bench");
        String script = Distribution.project().resolve("deploy/bench/run.sh").toString();

        String output =
                SystemCommands.run(
                        "env", "TMPDIR=" + temporary, script, "idle", "--minutes=1", "--seconds=1");

        assertLinesMatch(
                List.of(
                        "n[012] leads",
                        "minute 1: n0 [0-9.]+, n1 [0-9.]+, n2 [0-9.]+",
                        "n[012] leads"),
                output.lines().filter(line -> !line.startsWith("this machine is busy")).toList());
        try (var left = Files.list(temporary)) {
            assertEquals(List.of(), left.toList());
        }
    }
}
