package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Test;

/** Many seeds with caches, for the nightly tier. */
final class CacheCampaign {

    private static final int SEEDS = 10_000;

    @Test
    void everySeedKeepsEveryPromise() {
        long first = RunPlan.CACHE_SEEDS_FROM + Long.getLong("quorate.seed", 0);
        CampaignRunner.meetAll(
                Situation.ofCaches(), first, 1, SEEDS, Runtime.getRuntime().availableProcessors());
    }
}
