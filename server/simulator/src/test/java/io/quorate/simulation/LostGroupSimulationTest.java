package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.engine.EngineKind;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first seeds that lose a whole group. {@link NightlyCampaign} runs more. */
@Tag("slow")
@Tag("simulation")
final class LostGroupSimulationTest {

    private static final int SEEDS_MAX = 40;

    /**
     * The engines take turns, until a lost group has had an empty replica, and one has begun again.
     */
    @Test
    void aLostGroupIsEmptyOnlyOnceItHasBegunAgain() {
        boolean hadEmptyReplica = false;
        boolean wasRecreated = false;
        for (int i = 0; i < SEEDS_MAX && !(hadEmptyReplica && wasRecreated); i++) {
            EngineKind engine = i % 2 == 0 ? EngineKind.RAFT : EngineKind.PAXOS;
            CoverageCounts counts =
                    CampaignRunner.runWithoutFailure(
                            engine, RunPlan.LOST_GROUP_SEEDS_FROM + i, 1, 1, 1);
            hadEmptyReplica |=
                    counts.of(Situation.LOST_GROUP_HAD_AN_EMPTY_REPLICA) > 0
                            && counts.of(Situation.PLACED_GROUP_LOST) > 0;
            wasRecreated |= counts.of(Situation.LOST_GROUP_RECREATED) > 0;
        }
        assertTrue(hadEmptyReplica && wasRecreated, "situations never met");
    }
}
