package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Test;

/** Many seeds with two sites, for the nightly tier. */
final class StandbyCampaign {

    private static final int SEEDS = Integer.getInteger("standby.seeds", 10_000);

    @Test
    void everySeedKeepsEveryPromise() {
        long first = RunPlan.STANDBY_SEEDS_FROM + Long.getLong("quorate.seed", 0);
        CampaignRunner.meetAll(
                Situation.ofSites(), first, 1, SEEDS, Runtime.getRuntime().availableProcessors());
    }
}
