package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.OptionalLong;

class LogTimeTest {

    private final LogTime time = new LogTime();

    /** It has led round 7 from the log's time 100 to 150, and has stepped down. */
    LogTimeTest() {
        time.leads(7, 1_000, 100);
        time.leads(7, 1_050, 100);
        time.reset();
    }

    @Test
    void aResumedRoundGoesOnFromItsLastTime() {
        time.leads(7, 5_000, 100);
        assertEquals(OptionalLong.of(160), time.at(5_010));
    }

    @Test
    void aNewRoundBeginsWithTheTimeThatIsApplied() {
        time.leads(8, 5_000, 120);
        assertEquals(OptionalLong.of(130), time.at(5_010));
    }
}
