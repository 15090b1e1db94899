package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Reason;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Leases that the client renews by itself. */
@Timeout(60)
final class HeldLeaseTest extends ClientCases {

    private static final Duration TTL = Duration.ofSeconds(3);

    private void awaitRequests(int count) {
        await(() -> cluster.member(1).requests() >= count);
    }

    @Test
    void aHeldLeaseIsRenewedUntilItIsClosed() {
        KvClient client = client();
        try (HeldLease lease = client.leases().hold(TTL)) {
            client.put(KEY, VALUE, lease.id());
            awaitRequests(4); // the grant, the put and two renewals
            assertTrue(lease.isHeld());
            assertFalse(lease.lost().isDone());
        }
        assertEquals(0, cluster.leaseCount());
        assertTrue(client.get(KEY).kv().isEmpty());
    }

    @Test
    void theHolderIsNotifiedWhenALeaseExpires() throws Exception {
        HeldLease lease = client().leases().hold(TTL);
        cluster.member(1).script(Behaviour.refuse(ErrorReason.LEASE_NOT_FOUND));
        assertEquals(Reason.LEASE_NOT_FOUND, lease.lost().get(20, TimeUnit.SECONDS).reason());
        assertFalse(lease.isHeld());
    }

    /** A leader may look at it in a loop for months. */
    @Test
    void checkingWhetherALeaseIsLostTakesNoMemory() {
        KvClient client = client();
        LeaseKeepAlive kept = client.await(() -> LeaseKeepAlive.granted(client, TTL));
        var lease = new HeldLease(client, kept);
        for (int i = 0; i < 100; i++) {
            assertFalse(lease.lost().isDone());
            assertNull(lease.lost().getNow(null));
            assertThrows(TimeoutException.class, () -> lease.lost().get(1, TimeUnit.MICROSECONDS));
        }
        assertTrue(kept.lost().getNumberOfDependents() < 10);
    }

    @Test
    void aClosedClientReleasesItsLeases() throws Exception {
        KvClient client = client();
        HeldLease lease = client.leases().hold(TTL);
        client.close();
        assertEquals(0, cluster.leaseCount());
        assertEquals(Reason.LEASE_NOT_FOUND, lease.lost().get(20, TimeUnit.SECONDS).reason());
        lease.close();
    }

    @Test
    void closingALeaseTakesNoLongerThanTheClientsTimeout() {
        KvClient client = client(Duration.ofMillis(200), cluster.addresses());
        var held = new ArrayList<HeldLease>();
        await(() ->
                client.leases()
                        .holdAsync(Duration.ofDays(1))
                        .thenApply(held::add)
                        .exceptionally(late -> false)
                        .join());
        HeldLease lease = held.getFirst();
        cluster.member(1).script(new Behaviour.ServeAndStaySilent());
        lease.close();
        assertFalse(lease.isHeld());
    }

    @Test
    void aLeaseThatIsCancelledAsItIsGrantedIsGivenBack() {
        KvClient client = client();
        assertTrue(
                whileLoopIsHeld(
                        client, () -> client.leases().holdAsync(Duration.ofDays(1)).cancel(false)));
        awaitRequests(2); // the grant and its end
        while (cluster.leaseCount() > 0) Thread.onSpinWait();
    }

    @Test
    void cancellingOneFutureOfTheLossLeavesTheStagesOfOthers() throws Exception {
        KvClient client = client();
        HeldLease lease = client.leases().hold(TTL);
        assertThrows(TimeoutException.class, () -> lease.lost().get(1, TimeUnit.MICROSECONDS));
        var reason = lease.lost().thenApply(KvException::reason);
        lease.lost().cancel(false);
        client.close();
        assertEquals(Reason.LEASE_NOT_FOUND, reason.get(20, TimeUnit.SECONDS));
    }
}
