package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;

/** A short form of the long run, whose scenario fails if the nodes grow. */
@Timeout(1_800)
class LongRunIT {

    @Test
    void theNodesDoNotGrow() {
        String output =
                BenchScript.run(Distribution.freshDirectory("long-run"), "long-run --seconds=60");

        System.out.println(output);
        assertTrue(BenchScript.tableRows(output).getLast().startsWith("trend"), output);
    }

    @Test
    void aTrendIsTheRiseOfTheFittedLine() {
        assertEquals(20, Trend.percent(List.of(90.0, 95.0, 100.0, 105.0, 110.0)), 1e-9);
        assertEquals(0, Trend.percent(List.of(90.0, 120.0, 90.0)), 1e-9);
    }
}
