package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Test;

/** Many seeds with transactions across groups, for the nightly tier. */
final class TxnCampaign {

    private static final int SEEDS = 10_000;

    @Test
    void everySeedKeepsEveryPromise() {
        long first = RunPlan.TXN_SEEDS_FROM + Long.getLong("quorate.seed", 0);
        CampaignRunner.meetAll(
                Situation.ofTxns(), first, 1, SEEDS, Runtime.getRuntime().availableProcessors());
    }
}
