package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.engine.EngineKind;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

/** The first seeds of {@link SimulationTest}, for the quick tier. */
final class QuickSimulationTest {

    private static final int SEEDS = 6;

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void everySeedKeepsEveryPromise(EngineKind engine) {
        assertEquals(
                List.of(),
                CampaignRunner.run(engine, 1, SEEDS, 1).failures().stream()
                        .map(failed ->
                                failed.getMessage()
                                        + "; "
                                        + SeedReplay.command(engine, failed.seed()))
                        .toList());
    }
}
