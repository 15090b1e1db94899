package io.quorate.simulation;

import io.quorate.simulation.world.CoverageCounts;

import org.junit.jupiter.api.Test;

import java.util.EnumMap;
import java.util.Map;

/**
 * Runs each scenario in turn, with the seeds from {@code quorate.seed} on, until the {@link
 * TimeBudget} is used up. So few runs may miss a rare situation: this campaign prints those, and
 * {@link SoakCampaign} demands them.
 */
final class NightlyCampaign {

    /** How many seeds a scenario gets under each engine in one turn. */
    private static final int SEEDS_PER_TURN = 8;

    @Test
    void everySeedKeepsEveryPromise() {
        Map<Scenario, CoverageCounts> counts = new EnumMap<>(Scenario.class);
        var budget = TimeBudget.start();
        for (long first = Long.getLong("quorate.seed", 1);
                budget.allowsAnother(1);
                first += SEEDS_PER_TURN) {
            for (Scenario scenario : Scenario.values())
                counts.computeIfAbsent(scenario, _ -> new CoverageCounts())
                        .add(CampaignRunner.runWithoutFailure(scenario, first, SEEDS_PER_TURN));
        }
        counts.forEach((scenario, met) ->
                System.out.printf(
                        "%s: %d runs, which never met %s%n",
                        scenario.word(), met.seeds(), scenario.missedBy(met)));
    }
}
