package io.quorate.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

class ByteRateLimiterTest {

    @Test
    void groupsShareARateEquallyThoughOneAlwaysAsksFirst() {
        var first = new ByteRateLimiter(10_000, 100);
        List<ByteRateLimiter> groups =
                List.of(first, first.another(), first.another(), first.another());
        long[] sent = new long[groups.size()];
        first.begin(0);
        for (long now = 0; now < 10_000_000_000L; now += 5_000_000) {
            for (int i = 0; i < sent.length; i++) {
                ByteRateLimiter rate = groups.get(i);
                for (rate.refill(now); !rate.isExhausted(); rate.spend(100)) sent[i] += 100;
            }
        }
        for (long bytes : sent) assertTrue(Math.abs(bytes - 25_000) <= 200, Arrays.toString(sent));
    }
}
