package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.simulation.world.CoverageCounts;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs each scenario in turn, with the seeds from {@code quorate.seed} on, until the {@link
 * TimeBudget} is used up. It goes on after a failed seed, so that one fault does not hide others
 * until the next night. So few runs may miss a rare situation: this campaign prints those, and
 * {@link SoakCampaign} demands them.
 */
final class NightlyCampaign {

    /** How many seeds a scenario gets under each engine in one turn. */
    private static final int SEEDS_PER_TURN = 8;

    private final Map<Scenario, CoverageCounts> counts = new EnumMap<>(Scenario.class);
    private final List<String> failures = new ArrayList<>();

    @Test
    void everySeedKeepsEveryPromise() {
        var budget = TimeBudget.start();
        for (long first = Long.getLong("quorate.seed", 1);
                failures.size() < CampaignRunner.FAILURES_MAX && budget.allowsAnother(1);
                first += SEEDS_PER_TURN) {
            for (Scenario scenario : Scenario.values()) {
                CoverageCounts met = counts.computeIfAbsent(scenario, _ -> new CoverageCounts());
                // One run of the largest cluster takes longer than a turn of any other scenario.
                int seeds = scenario == Scenario.LARGEST ? 1 : SEEDS_PER_TURN;
                failures.addAll(CampaignRunner.run(scenario, first, seeds, met));
            }
        }
        counts.forEach((scenario, met) ->
                System.out.printf(
                        "%s: %d runs, which never met %s%n",
                        scenario.word(), met.seeds(), scenario.missedBy(met)));
        assertEquals(List.of(), failures);
    }
}
