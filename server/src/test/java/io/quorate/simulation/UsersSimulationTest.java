package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;

/** The first seeds with users, for the quick tier. {@link SimulationTest} runs more. */
final class UsersSimulationTest {

    private static final int SEEDS = 3;

    @ParameterizedTest
    @EnumSource(EngineKind.class)
    void noDeniedCommandChangesARow(EngineKind engine) {
        CoverageCounts counts = run(engine, -1, SEEDS, 1);
        assertTrue(counts.of(Situation.COMMAND_ALLOWED_AT_APPLY) > 0);
        assertTrue(counts.of(Situation.COMMAND_DENIED_AT_APPLY) > 0);
    }

    /** Runs seeds from a negative one downwards, and demands that none fails. */
    private static CoverageCounts run(EngineKind engine, long first, int seeds, int threads) {
        CampaignRunner.Result result = CampaignRunner.run(engine, first, -1, seeds, threads);
        assertEquals(
                List.of(),
                result.failures().stream()
                        .map(
                                failed ->
                                        failed.getMessage()
                                                + "; "
                                                + SeedReplay.command(engine, failed.seed()))
                        .toList());
        return result.counts();
    }

    /** Runs the seeds under each engine, and demands that every check had something to find. */
    static void meetEverySituation(long first, int seeds, int threads) {
        var counts = new CoverageCounts();
        for (EngineKind engine : EngineKind.values())
            counts.add(run(engine, first, seeds, threads));
        Situation.ofUsers().forEach(each -> System.out.println(each + ": " + counts.of(each)));
        assertEquals(
                List.of(),
                Situation.ofUsers().stream().filter(each -> counts.of(each) == 0).toList(),
                "situations never met");
    }
}
