package io.quorate.auth.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.call.CallListener.Refusal;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.Optional;

final class UserUsageTest {

    private static final long MILLI = 1_000_000;
    private static final InetSocketAddress CONNECTION = new InetSocketAddress(1);
    private static final RequestCost ONE = new RequestCost(RequestCost.Kind.ORDINARY, 1, 10, 10);

    @Test
    void aUserThatNeverWaitsGetsItsRateAndOneSecondsWorthMore() {
        var user = new UserUsage(new UserLimits(100, 0, 0, 0, 0), 0, 0, 0);
        int admitted = 0;
        for (long now = 0; now < 10_000 * MILLI; now += MILLI / 10) {
            if (user.excess(ONE, CONNECTION, now).isPresent()) continue;
            user.charge(ONE, now);
            admitted++;
        }
        assertEquals(1_100, admitted);
    }

    @Test
    void aRefusalSaysWhenTheDebtIsPaidAndThatIsWithinAMinute() {
        var user = new UserUsage(new UserLimits(0, 1_000, 0, 0, 0), 0, 0, 0);
        user.chargeBytes(3_000, 0);
        assertEquals(2_001, user.excess(ONE, CONNECTION, 0).orElseThrow().retryAfterMs());
        assertEquals(Optional.empty(), user.excess(ONE, CONNECTION, 2_001 * MILLI));
        user.chargeBytes(Long.MAX_VALUE, 0);
        assertEquals(Optional.empty(), user.excess(ONE, CONNECTION, 60_000 * MILLI));
    }

    @Test
    void unansweredRequestsHoldTheirShare() {
        var user = new UserUsage(new UserLimits(0, 0, 0, 0, 25), 4_000, 1_000_000, 0);
        user.addRequestBytes(1_000);
        assertEquals(Refusal.USER_MEMORY, user.excess(ONE, CONNECTION, 0).orElseThrow().limit());
        user.addRequestBytes(-1);
        assertEquals(Optional.empty(), user.excess(ONE, CONNECTION, 0));
    }
}
