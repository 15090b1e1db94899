package io.quorate.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Counts travel between processes as lines. */
final class CoverageCountsTest {

    @Test
    void aLineReadsAsItWasWrittenAndAddsUp() {
        var counts = new CoverageCounts();
        counts.hit(Situation.CRASH);
        counts.hit(Situation.CRASH);
        counts.ran(5, 6, 7, 8);

        CoverageCounts sum = CoverageCounts.parse(counts.line());
        assertEquals(counts.line(), sum.line());
        sum.add(counts);
        assertEquals(4, sum.of(Situation.CRASH));
        assertEquals(14, sum.operations());
        assertEquals(2, sum.seeds());
    }
}
