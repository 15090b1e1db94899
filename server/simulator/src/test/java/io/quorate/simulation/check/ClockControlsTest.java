package io.quorate.simulation.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.RunPlan;
import io.quorate.simulation.Simulation;
import io.quorate.simulation.fault.SuspendFaults;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.LongStream;

/**
 * Leader leases and bounded staleness need a clock that goes on while its machine is suspended. The
 * simulator must notice a clock that does not.
 */
@Tag("slow")
@Tag("simulation")
final class ClockControlsTest {

    private static final long SEEDS = 1_000;

    /** The search begins at a seed that has shown the violation, which saves its time. */
    @ParameterizedTest
    @CsvSource({"reads under a lease, 90", "serves a bounded read, 73"})
    void aClockThatStopsBreaksAPromiseThatARunningClockKeeps(String violation, long first) {
        long seed =
                LongStream.range(first, first + SEEDS)
                        .filter(each ->
                                RunPlan.of(EngineKind.RAFT, each).swarm().clocks().areGood())
                        .filter(each ->
                                run(each, SuspendFaults.Kind.CLOCKS_STOP_UNEXCUSED)
                                        .contains(violation))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no node ever " + violation));
        System.out.printf("with clocks that stop: seed %d %s%n", seed, violation);
        assertEquals("", run(seed, SuspendFaults.Kind.CLOCKS_GO_ON));
    }

    private static String run(long seed, SuspendFaults.Kind kind) {
        return Simulation.violation(seed, plan -> plan.with(kind)).orElse("");
    }
}
