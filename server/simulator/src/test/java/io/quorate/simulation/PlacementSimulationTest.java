package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first seeds with placed groups, for the quick tier. {@link SimulationTest} runs more. */
final class PlacementSimulationTest {

    private static final int SEEDS = 2;

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void groupsKeepEveryPromiseWhileTheyMove(EngineKind engine) {
        CoverageCounts counts =
                CampaignRunner.runWithoutFailure(engine, RunPlan.PLACED_SEEDS_FROM, 1, SEEDS, 1);
        assertTrue(counts.of(Situation.MOVE_FINISHED) > 0);
    }
}
