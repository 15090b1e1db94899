package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.auth.limit.UserLimits;
import io.quorate.boot.NodeFlags;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** The flags of the limits for each user. */
final class UserSettingsTest {

    @Test
    void limitsAreOffUnlessTheyAreSet() {
        assertEquals(UserLimits.NONE, NodeFlags.config(List.of()).users().limits());
        var flags =
                List.of(
                        "--user-request-rate=1",
                        "--user-byte-rate=2MiB",
                        "--user-connections-max=3",
                        "--user-watches-max=off",
                        "--user-memory-percent=5");
        assertEquals(new UserLimits(1, 2 << 20, 3, 0, 5), NodeFlags.config(flags).users().limits());
    }

    @Test
    void passwordsGetTheRoundsThatOwaspRecommends() {
        assertEquals(600_000, NodeFlags.config(List.of()).users().passwordRounds());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --user-request-rate=0     | --user-request-rate: '0' is not a number from 1 to
                    --user-byte-rate=1KiB     | --user-byte-rate: '1KiB' is not from 64KiB to
                    --user-memory-percent=101 | --user-memory-percent: '101' is not a number \
                    from 1 to 100
                    --password-rounds=999     | --password-rounds: '999' is not a number from 1000 to
                    --metrics-open=yes        | --metrics-open: 'yes' is neither on nor off
                    """)
    void aBadValueIsRefused(String flag, String message) {
        var action = KvdCommandLine.read(List.of(flag), Map.of());
        String text = assertInstanceOf(KvdCommandLine.Action.UsageError.class, action).text();
        assertTrue(text.contains(message), text);
    }
}
