package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the benchmark of the curves with one point for each. */
@Timeout(300)
class CurvesIT {
    @Test
    void eachCurveGetsATableAndAPanel() throws IOException {
        Path temporary = Distribution.freshDirectory("bench-curves");
        Path chart = temporary.resolve("curves.svg");
        String words = "curves --warmup=1 --seconds=1 --keys=100 --connections=2 --value-bytes=16";

        String output = BenchScript.run(temporary, words + " --members=1", "--svg=" + chart);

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
                BenchScript.tableRows(output));
        assertTrue(Files.readString(chart).contains(">members</text>"));
    }
}
