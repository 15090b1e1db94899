package io.quorate.simulation.check;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Guarantee;
import io.quorate.simulation.Simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Optional;

/**
 * The sessions' checker sees what it is there for: where a guarantee is promised and the requests
 * do not ask for it, a violation shows within few seeds, and it is of that guarantee. Writes that
 * overlap are done in order only for a client that is registered so: what is switched off for these
 * is their order.
 */
@Tag("slow")
@Tag("simulation")
final class SessionControlsTest {

    private static final long SEEDS = 1_000;

    @ParameterizedTest
    @EnumSource(names = {"READ_YOUR_WRITES", "MONOTONIC_READS", "MONOTONIC_WRITES"})
    void aGuaranteeThatIsSwitchedOffIsSeenViolated(Guarantee guarantee) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Optional<String> seen = Simulation.violation(seed, plan -> plan.without(guarantee));
            if (seen.isEmpty()) continue;
            System.out.printf("without %s: %.200s%n", guarantee.words(), seen.get());
            assertTrue(seen.get().contains(guarantee.words() + ": session"), seen.get());
            return;
        }
        throw new AssertionError("in " + SEEDS + " seeds nobody misses " + guarantee.words());
    }
}
