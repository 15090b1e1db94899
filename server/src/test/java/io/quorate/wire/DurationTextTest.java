package io.quorate.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Optional;

final class DurationTextTest {

    @ParameterizedTest
    @CsvSource({
        "7d, P7D",
        "1h30m, PT90M",
        "1.5s, PT1.5S",
        "5ms, PT0.005S",
        "5m5ms, PT5M0.005S",
        "250us, PT0.00025S",
        "1d2h3m4s, P1DT2H3M4S",
        "0s, PT0S",
        "999999999999h, PT999999999999H"
    })
    void unitsAddUp(String text, Duration expected) {
        assertEquals(Optional.of(expected), DurationText.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "-5s",
                "1h30",
                "30m1h",
                "1s1s",
                "1 s",
                "1,5s",
                "5M",
                "1w",
                "999999999999d"
            })
    void anythingElseIsNoDuration(String text) {
        assertEquals(Optional.empty(), DurationText.parse(text));
    }
}
