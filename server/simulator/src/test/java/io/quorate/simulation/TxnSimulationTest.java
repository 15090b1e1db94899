package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The first seeds with transactions across groups, for the quick tier. {@link SimulationTest} runs
 * more.
 */
final class TxnSimulationTest {

    private static final int SEEDS = 4;

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void allPartsAreDoneOrNone(EngineKind engine) {
        CoverageCounts counts =
                CampaignRunner.runWithoutFailure(engine, RunPlan.TXN_SEEDS_FROM, 1, SEEDS, 1);
        assertTrue(counts.of(Situation.TXN_COMMITTED) > 0);
    }
}
