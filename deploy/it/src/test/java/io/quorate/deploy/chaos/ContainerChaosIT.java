package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.container.WithDocker;
import io.quorate.deploy.harness.RunsAlone;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.TimeUnit;

/** Containers of the image under the random faults of a seed, while clients work on them. */
@WithDocker
@RunsAlone
class ContainerChaosIT {

    @Test
    @Timeout(value = 12, unit = TimeUnit.HOURS) // a campaign may be as long as it likes
    void whatWasAcknowledgedIsKeptAndWhatWasReadWasTrue() {
        RoundStats tally = new ChaosCampaign(ContainerChaosIT.class, ContainerTarget::new, 1).run();
        assertTrue(tally.rounds() > 0, "no round was played");
        assertTrue(tally.hasExpectedKills(), tally::toString);
    }
}
