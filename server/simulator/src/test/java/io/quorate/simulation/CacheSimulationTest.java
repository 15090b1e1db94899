package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.Set;

/** The first seeds with caches. {@link NightlyCampaign} runs more. */
@Tag("slow")
@Tag("simulation")
final class CacheSimulationTest {

    private static final int SEEDS = 25;

    @Test
    void hitsAreFreshEnoughAndKeepTheirSessions() {
        Set<Situation> usual =
                EnumSet.range(Situation.CACHE_HIT, Situation.CACHE_WAS_BEHIND_A_SESSION);
        CampaignRunner.meetAll(usual, RunPlan.CACHE_SEEDS_FROM, 1, SEEDS, 2);
    }
}
