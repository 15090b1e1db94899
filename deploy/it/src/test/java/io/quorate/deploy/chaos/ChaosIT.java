package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.TimeUnit;

/** Real processes under the random faults of a seed, while clients work on them. */
class ChaosIT {

    @Test
    @Timeout(value = 12, unit = TimeUnit.HOURS) // a campaign may be as long as it likes
    void whatWasAcknowledgedIsKeptAndWhatWasReadWasTrue() {
        RoundStats tally = new ChaosCampaign(ChaosIT.class, ProcessTarget::new, 1).run();
        assertTrue(tally.rounds() > 0, "no round was played");
        assertTrue(tally.hasExpectedKills(), tally::toString);
    }
}
