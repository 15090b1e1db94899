package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/** The first seeds with times to live, counters, sets and alterations. */
@Tag("slow")
@Tag("simulation")
class RingFeatureSimulationTest {

    private static final int SEEDS = 200;

    @Test
    void everySeedKeepsEveryPromise() {
        Map<String, Long> tally = new ConcurrentSkipListMap<>();
        LongStream.range(0, SEEDS)
                .parallel()
                .forEach(
                        seed -> RingSimulation.run(RingFeatureSimulation.SEEDS_FROM + seed, tally));
        System.out.println("simulation of rings: " + tally);
        for (String what : List.of("Increment", "Add", "Remove", "Expiry", "Alteration"))
            assertTrue(tally.getOrDefault(what, 0L) > SEEDS, what);
    }
}
