package io.quorate.simulation;

import org.junit.jupiter.api.Test;

/**
 * Many seeds with users, for the nightly tier. They begin at the negative of {@code quorate.seed}.
 */
final class UsersCampaign {

    private static final int SEEDS = 2_000;

    @Test
    void everySeedKeepsEveryPromise() {
        int threads = Runtime.getRuntime().availableProcessors();
        UsersSimulationTest.meetEverySituation(-Long.getLong("quorate.seed", 1), SEEDS, threads);
    }
}
