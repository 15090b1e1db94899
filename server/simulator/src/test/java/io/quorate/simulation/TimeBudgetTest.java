package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

final class TimeBudgetTest {

    private long nowNanos;

    /** How many steps of so many minutes begin, in a campaign that counts three. */
    private int steps(Optional<Duration> limit, int minutesEach) {
        var budget = new TimeBudget(limit, () -> nowNanos);
        int steps = 0;
        for (; budget.allowsAnother(3); steps++)
            nowNanos += Duration.ofMinutes(minutesEach).toNanos();
        return steps;
    }

    @Test
    void withoutABudgetTheCountDecides() {
        assertEquals(3, steps(Optional.empty(), 100));
    }

    @Test
    void aStepBeginsOnlyIfItFitsOrIsTheFirst() {
        Optional<Duration> limit = Optional.of(Duration.ofMinutes(25));
        assertEquals(5, steps(limit, 5));
        assertEquals(1, steps(limit, 20));
        assertEquals(1, steps(limit, 30));
    }
}
