package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

/** How long a node trusts its copy of the rights. */
final class RightsSyncTest {

    @Test
    void theRightsAreStaleOnlyAfterTheLimitHasPassedWithoutALeader() {
        long[] nanos = {100};
        var sync =
                new RightsSync(
                        Runnable::run, _ -> {}, () -> nanos[0], Optional.of(Duration.ofNanos(10)));
        nanos[0] += 10;
        sync.tick(false);
        assertFalse(sync.isTooStale());
        nanos[0]++;
        sync.tick(false);
        assertTrue(sync.isTooStale());
        sync.tick(true);
        assertFalse(sync.isTooStale());
    }
}
