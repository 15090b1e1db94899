package io.quorate.simulation;

import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.Set;

/** The first seeds with two sites. {@link NightlyCampaign} runs more. */
@Tag("slow")
@Tag("simulation")
final class StandbySimulationTest {

    private static final int SEEDS = 40;

    @Test
    void switchoversAndPromotionsKeepEveryPromise() {
        Set<Situation> usual =
                EnumSet.of(
                        Situation.SWITCHOVER_BEGAN,
                        Situation.MESSAGE_RELAYED,
                        Situation.SITE_PROMOTED,
                        Situation.PROMOTION_LOST_WRITES,
                        Situation.FAILOVER_REFUSED_A_LOST_REVISION,
                        Situation.FAILOVER_REFUSED_AN_OLD_CLIENT,
                        Situation.LAG_CHECKED,
                        Situation.OLD_SITE_STOPPED_BY_THE_TIMEOUT,
                        Situation.OLD_SITE_FENCED);
        CampaignRunner.meetAll(usual, RunPlan.STANDBY_SEEDS_FROM, 1, SEEDS, 2);
    }
}
