package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the benchmark of the curves with one point for each. */
@Timeout(300)
class CurvesIT {
    @Test
    void eachCurveGetsATableAndAPanel() throws IOException {
        Path temporary = Distribution.freshDirectory("bench-curves");
        Path chart = temporary.resolve("curves.svg");
        String script = Distribution.project().resolve("deploy/bench/run.sh").toString();
        var command =
                new ArrayList<>(
                        List.of("env", "TMPDIR=" + temporary, script, "curves", "--svg=" + chart));
        String words = "--warmup=1 --seconds=1 --keys=100 --connections=2 --value-bytes=16";
        command.addAll(List.of((words + " --members=1").split(" ")));

        String output = SystemCommands.run(command);

        String rate = " [1-9][0-9,]* .*";
        assertLinesMatch(
                List.of(
                        "keys .*",
                        "100" + rate,
                        "connections .*",
                        "2" + rate,
                        "bytes of a value .*",
                        "16" + rate,
                        "members .*",
                        "1" + rate),
                BenchIT.tableRows(output));
        assertTrue(Files.readString(chart).contains(">members</text>"));
    }
}
