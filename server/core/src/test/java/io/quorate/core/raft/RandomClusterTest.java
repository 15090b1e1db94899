package io.quorate.core.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorate.core.InvariantViolation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random clusters under random faults keep Raft's properties (Figure 3), and recover. */
@Tag("slow")
@Tag("simulation")
class RandomClusterTest {

    private static final int SEEDS = Integer.getInteger("raft.seeds", 50);

    /** Replays one seed with {@code -Draft.seed=N}, many with {@code -Draft.seeds=N}. */
    @Test
    void threeAndFiveServersKeepTheFivePropertiesUnderFaultsAndRecover() {
        String only = System.getProperty("raft.seed");
        if (only != null) {
            run(Long.parseLong(only));
            return;
        }
        for (long seed = 1; seed <= SEEDS; seed++) run(seed);
    }

    /** The same, while members come and go and leaders transfer leadership. */
    @Test
    void changingServersKeepThePropertiesUnderFaultsAndRecover() {
        String only = System.getProperty("raft.seed");
        if (only != null) {
            runChanging(Long.parseLong(only));
            return;
        }
        int reconfigured = 0;
        int transferred = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            MembershipChurn churn = runChanging(seed);
            reconfigured += churn.reconfigured();
            transferred += churn.transferred();
        }
        assertTrue(reconfigured > SEEDS, reconfigured + " changes in " + SEEDS + " runs");
        assertTrue(transferred > SEEDS / 4, transferred + " hand-overs in " + SEEDS + " runs");
    }

    /** The same servers, with disks that lose what was written. */
    @Test
    void serversThatLoseRecordsKeepThePropertiesAndAreRepaired() {
        String only = System.getProperty("raft.seed");
        if (only != null) {
            runWithHoles(Long.parseLong(only));
            return;
        }
        int repaired = 0;
        for (long seed = 1; seed <= SEEDS; seed++) repaired += runWithHoles(seed);
        assertTrue(repaired > SEEDS, repaired + " mended in " + SEEDS + " runs");
    }

    private static int runWithHoles(long seed) {
        var cluster = RandomCluster.withHoles(seed);
        try {
            cluster.run();
        } catch (AssertionError | InvariantViolation | RuntimeException e) {
            fail("seed " + seed + "; replay: mvn verify -Draft.seed=" + seed, e);
        }
        return cluster.repaired();
    }

    private static MembershipChurn runChanging(long seed) {
        var churn = new MembershipChurn(6);
        try {
            new RandomCluster(seed, churn).run();
        } catch (AssertionError | InvariantViolation | RuntimeException e) {
            fail("seed " + seed + "; replay: mvn verify -Draft.seed=" + seed, e);
        }
        return churn;
    }

    private static void run(long seed) {
        try {
            new RandomCluster(seed).run();
        } catch (AssertionError | InvariantViolation | RuntimeException e) {
            fail("seed " + seed + "; replay: mvn verify -Draft.seed=" + seed, e);
        }
    }
}
