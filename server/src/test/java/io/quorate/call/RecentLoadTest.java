package io.quorate.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.call.RecentLoad.Load;
import io.quorate.call.RecentLoad.Operations;
import io.quorate.call.RecentLoad.Sample;

import org.junit.jupiter.api.Test;

import java.util.List;

final class RecentLoadTest {

    private static final long PERIOD = RecentLoad.PERIOD.toNanos();

    private final RecentLoad history = new RecentLoad(0, load(0, 0));

    private static Load load(long fast, long slow) {
        var operations = new Operations(fast + slow, List.of(fast, slow));
        return new Load(operations, operations, operations);
    }

    @Test
    void aSampleHasWhatHappenedSinceTheLastOne() {
        history.sample(PERIOD, load(5, 1));
        history.sample(2 * PERIOD, load(7, 4));
        assertEquals(
                List.of(
                        new Sample(0, PERIOD, load(5, 1)),
                        new Sample(PERIOD, 2 * PERIOD, load(2, 3))),
                history.newest(9));
        assertEquals(List.of(new Sample(PERIOD, 2 * PERIOD, load(2, 3))), history.newest(1));
    }

    @Test
    void aTimerThatCatchesUpAfterAPauseAddsOneSampleAndLosesNoCall() {
        history.sample(3 * PERIOD, load(1, 0));
        history.sample(3 * PERIOD + 1, load(2, 0));
        history.sample(4 * PERIOD, load(3, 0));
        assertEquals(
                List.of(
                        new Sample(0, 3 * PERIOD, load(1, 0)),
                        new Sample(3 * PERIOD, 4 * PERIOD, load(2, 0))),
                history.newest(9));
    }

    @Test
    void theOldestSamplesAreDropped() {
        for (int i = 1; i <= RecentLoad.SAMPLES_MAX + 1; i++)
            history.sample(i * PERIOD, load(i, 0));
        List<Sample> kept = history.newest(Long.MAX_VALUE);
        assertEquals(RecentLoad.SAMPLES_MAX, kept.size());
        assertEquals(PERIOD, kept.getFirst().startNanos());
    }
}
