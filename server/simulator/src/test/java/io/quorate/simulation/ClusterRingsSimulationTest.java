package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first seeds whose rings have all features. {@link NightlyCampaign} runs more. */
@Tag("slow")
@Tag("simulation")
final class ClusterRingsSimulationTest {

    private static final int SEEDS = 15;

    @Test
    void alterationsExpiryAndDataTypesKeepEveryPromise() {
        CampaignRunner.meetAll(Situation.ofRingFeatures(), RunPlan.RING_SEEDS_FROM, 1, SEEDS, 2);
    }
}
