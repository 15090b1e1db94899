package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

/** How a client waits for a lock that another one holds. */
@Timeout(60)
final class LockAcquisitionTest extends ClientCases {

    /** If the place is gone, another would be behind those that came meanwhile. */
    @Test
    void aWaiterNamesItsPlaceInTheQueue() {
        cluster.locksAreTaken = true;
        var taking = client().locks().lockAsync(KEY);
        await(() -> cluster.placeNamed > 0);
        cluster.locksAreTaken = false;
        assertTrue(taking.join().orElseThrow().isHeld());
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() {
        cluster.locksAreTaken = true;
        KvClient client = client();
        assertTrue(client.locks().tryLock(KEY, Duration.ofMillis(10)).isEmpty());
        assertEquals(0, cluster.leaseCount());
    }
}
