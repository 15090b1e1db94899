package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;

import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.etcd.Etcd;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

final class TenantThrottleTest {

    private static final int MIB = 1 << 20;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nanos = -77;
    private final TenantThrottle throttle = new TenantThrottle(loop.eventLoop(), () -> nanos);
    private final TenantThrottle.Tenant quiet = throttle.of(1);
    private final TenantThrottle.Tenant loud = throttle.of(2);
    private final List<String> served = new ArrayList<>();

    TenantThrottleTest() {
        loop.freezeTime();
    }

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        loop.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        loop.runPendingTasks();
    }

    private void call(TenantThrottle.Tenant tenant, long millis) {
        long startedAt = throttle.now();
        pass(millis);
        tenant.answered(startedAt);
    }

    private Runnable list(String name) {
        Runnable call = () -> served.add(name);
        loud.admit(call);
        return call;
    }

    /** Brings the rate to its lowest, and gives the loud tenant a debt of about 4 seconds. */
    private void slowDownQuietTenant() {
        for (int i = 0; i < 2; i++) {
            loud.charge(TenantThrottle.LARGE_BYTES);
            call(quiet, 900);
        }
        loud.charge(8 * MIB);
    }

    @Test
    void largeCallsThatSlowDownAnotherTenantWaitAndRunOneByOne() {
        slowDownQuietTenant();
        Runnable first = list("first");
        Runnable cancelled = list("cancelled");
        list("last");
        assertFalse(quiet.admit(() -> served.add("quiet")));
        pass(3_000);
        assertEquals(List.of("quiet"), served);

        pass(2_000);
        loud.ended(cancelled);
        pass(1);
        assertEquals(List.of("quiet", "first"), served);

        loud.ended(first);
        pass(1);
        assertEquals(List.of("quiet", "first", "last"), served);
    }

    @Test
    void largeEventsOfWatchesDoNotStarveAList() {
        slowDownQuietTenant();
        list("list");
        for (int i = 0; i < 5; i++) {
            loud.moved(16 * MIB);
            pass(1_000);
        }
        assertEquals(List.of("list"), served);
    }

    @Test
    void theLimitEndsOnceNobodyIsSlow() {
        slowDownQuietTenant();
        pass(100_000);
        loud.charge(500 * MIB);
        list("list");
        assertEquals(List.of("list"), served);
    }

    @Test
    void aTenantThatSlowsDownOnlyItselfDoesNotWait() {
        for (int i = 0; i < 10; i++) {
            loud.charge(16 * MIB);
            call(loud, 900);
            call(quiet, 5);
        }
        loud.charge(16 * MIB);
        list("list");
        assertEquals(List.of("list"), served);
    }

    @Test
    void aNeighbourThatIsAlwaysSlowDelaysNobody() {
        for (int i = 0; i < 100; i++) call(quiet, 200);
        for (int i = 0; i < 10; i++) {
            loud.charge(16 * MIB);
            call(quiet, 250);
        }
        loud.charge(16 * MIB);
        list("list");
        assertEquals(List.of("list"), served);
    }

    @Test
    void theFirstSlowCallCutsTheRateBelowWhatTheFloodUses() {
        loud.charge(64 * MIB);
        call(quiet, 80);
        loud.charge(8 * MIB);
        list("list");
        pass(900);
        assertEquals(List.of(), served);
        pass(300);
        assertEquals(List.of("list"), served);
    }

    @Test
    void aListInATransactionMayWaitButAGetMayNot() {
        var get = Etcd.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
        var withGet =
                Etcd.TxnRequest.newBuilder()
                        .addFailure(Etcd.RequestOp.newBuilder().setRequestRange(get))
                        .build();
        var list = get.setRangeEnd(ByteString.copyFromUtf8("b"));
        var withList =
                Etcd.TxnRequest.newBuilder()
                        .addFailure(Etcd.RequestOp.newBuilder().setRequestRange(list))
                        .build();
        var nested =
                Etcd.TxnRequest.newBuilder()
                        .addSuccess(Etcd.RequestOp.newBuilder().setRequestTxn(withList))
                        .build();
        assertEquals(
                List.of(false, true, true),
                Stream.of(withGet, withList, nested).map(ThrottledCall::mayBeLarge).toList());
    }
}
