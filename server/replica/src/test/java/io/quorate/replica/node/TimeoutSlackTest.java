package io.quorate.replica.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TimeoutSlackTest {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final TimeoutSlack slack = new TimeoutSlack();

    @Test
    void itFollowsTheLongestDelayAndIsGoneAfterAQuietTime() {
        slack.delayed(0, TimeoutSlack.DELAY_NANOS_MIN - 1);
        assertEquals(0, slack.at(0));
        slack.delayed(0, 300 * MILLI);
        slack.delayed(SECOND, 100 * MILLI);
        assertEquals(1_200 * MILLI, slack.at(SECOND));
        assertEquals(600 * MILLI, slack.at(TimeoutSlack.HALF_LIFE_NANOS));
        assertEquals(0, slack.at(4 * TimeoutSlack.HALF_LIFE_NANOS));
        slack.delayed(100 * SECOND, Long.MAX_VALUE);
        assertEquals(TimeoutSlack.NANOS_MAX, slack.at(100 * SECOND));
    }

    @Test
    void itDoublesWithEachShortTermAndTheGroupsCountOnce() {
        slack.termEnded(0, TimeoutSlack.SHORT_TERM_NANOS);
        assertEquals(0, slack.at(0));
        for (int group = 0; group < 100; group++) slack.termEnded(group * MILLI, SECOND);
        assertEquals(TimeoutSlack.BACKOFF_NANOS_MIN, slack.at(SECOND));
        slack.termEnded(2 * SECOND, SECOND);
        assertEquals(2 * TimeoutSlack.BACKOFF_NANOS_MIN, slack.at(2 * SECOND));
    }
}
