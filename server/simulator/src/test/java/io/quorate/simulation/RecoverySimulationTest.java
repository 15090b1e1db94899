package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first seeds in which one site loses majorities. {@link NightlyCampaign} runs more. */
@Tag("slow")
@Tag("simulation")
final class RecoverySimulationTest {

    private static final int SEEDS = 10;

    @Test
    void aRecoveryKeepsWhatTheDisksThatAreLeftHold() {
        CampaignRunner.meetAll(Situation.ofRecoveries(), RunPlan.RECOVERY_SEEDS_FROM, 1, SEEDS, 2);
    }
}
