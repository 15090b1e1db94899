package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryAlarmTest {

    @ParameterizedTest
    @CsvSource({"2400, 7600, false", "2500, 7500, true", "100, 0, true", "1, 0, false"})
    void itIsRaisedWhenHistoryUsesAQuarterOfTheAvailableSpace(
            long historyMib, long freeMib, boolean isRaised) {
        var alarm = new HistoryAlarm();
        alarm.check(historyMib << 20, freeMib << 20);
        assertEquals(isRaised, alarm.isRaised());
        alarm.check(0, freeMib << 20);
        assertEquals(false, alarm.isRaised(), "a compaction ends it");
    }
}
