package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The simulator of rings in every build. {@link RingCampaign} runs other seeds, and more. */
@Tag("slow")
@Tag("simulation")
class RingSimulationTest {

    private static final int SEEDS = Integer.getInteger("quorum.fixedSeeds", 150);

    private static final List<String> LEFT_TO_OTHER_TESTS =
            List.of(
                    "INVALID",
                    "SIBLINGS_FULL",
                    "FUTURE_FLOOR",
                    "ROWS_TOO_LARGE",
                    "UNSUPPORTED",
                    "KEYSPACE_FULL",
                    "TOO_LARGE",
                    "OVERFLOW");

    @Test
    void everySeedKeepsEveryPromise() {
        Map<String, Long> tally = new ConcurrentSkipListMap<>();
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> RingSimulation.run(seed, tally));
        System.out.println("simulation of rings: " + tally);
        List<String> neverMet =
                Stream.<Enum<?>[]>of(
                                RingFaults.Kind.values(),
                                RingReply.Reason.values(),
                                RingStatus.Count.values())
                        .flatMap(Stream::of)
                        .map(Enum::name)
                        .filter(name -> !LEFT_TO_OTHER_TESTS.contains(name))
                        .filter(name -> tally.getOrDefault(name, 0L) == 0)
                        .toList();
        assertEquals(List.of(), neverMet);
        assertTrue(tally.get("Done") > 30L * SEEDS && tally.get("Found") > 30L * SEEDS);
        assertTrue(tally.get("Backup") > SEEDS);
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertEquals(
                RingSimulation.run(9, new TreeMap<>()), RingSimulation.run(9, new TreeMap<>()));
    }
}
