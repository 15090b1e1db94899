package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first seeds with users, for the quick tier. {@link SimulationTest} runs more. */
final class UsersSimulationTest {

    private static final int SEEDS = 3;

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void noDeniedCommandChangesARow(EngineKind engine) {
        CoverageCounts counts = CampaignRunner.runWithoutFailure(engine, -1, -1, SEEDS, 1);
        assertTrue(counts.of(Situation.COMMAND_ALLOWED_AT_APPLY) > 0);
        assertTrue(counts.of(Situation.COMMAND_DENIED_AT_APPLY) > 0);
    }
}
