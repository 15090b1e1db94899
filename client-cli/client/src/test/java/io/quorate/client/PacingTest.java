package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorate.fake.FakeMember;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** What the client does by its own timers happens, and no sooner than the reference says. */
@Timeout(120)
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class PacingTest extends ClientCases {

    private final long beganNanos = System.nanoTime();

    private long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - beganNanos);
    }

    private long millis() {
        return millisUntil(System.nanoTime());
    }

    /** Waits without using a processor, because these waits take seconds. */
    private static void poll(BooleanSupplier happened) {
        while (!happened.getAsBoolean()) {
            assertTrue(!Thread.currentThread().isInterrupted(), "it never came");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    @Test
    void aClientInUseAsksForMembersAfterTenSecondsAndProbesASilentOneAfterFive() {
        var calm = new SentRequests();
        var troubled = new SentRequests();
        String dead = cluster.member(3).address();
        cluster.member(3).kill();
        var options = RequestOptions.defaults().withTimeout(Duration.ofMinutes(1));
        try (var first =
                        KvClient.builder()
                                .endpoints(cluster.addresses().subList(0, 1))
                                .options(options)
                                .interceptors(calm)
                                .build();
                var second =
                        KvClient.builder()
                                .endpoints(List.of(dead, cluster.member(1).address()))
                                .options(options)
                                .interceptors(troubled)
                                .build()) {
            BooleanSupplier isProbed =
                    () ->
                            troubled.of("Status").stream()
                                    .anyMatch(its -> its.address().equals(dead));
            poll(() -> {
                first.put(KEY, VALUE);
                second.put(KEY, VALUE);
                assertTrue(!isProbed.getAsBoolean() || millis() >= 4_900);
                return isProbed.getAsBoolean() && !calm.of("Status").isEmpty();
            });
        }
        assertTrue(millisUntil(calm.of("Status").getFirst().nanos()) >= 9_900);
    }

    @Test
    void anUnusedConnectionIsClosedAfterFiveSeconds() {
        KvClient client = clientOfFirstMember();
        client.put(KEY, VALUE);
        ManagedChannel channel =
                CompletableFuture.supplyAsync(
                                () ->
                                        client.core
                                                .links
                                                .to(client.core.routing.configured().getFirst())
                                                .forCalls(System.nanoTime())
                                                .channel(),
                                client::execute)
                        .join();
        poll(() -> channel.getState(false) == ConnectivityState.IDLE);
        assertTrue(millis() >= 5_000);
    }

    @Test
    void aClientReconnectsToABalancerFourTimesAtOnceAndThenOnceASecond() {
        cluster.depose();
        try (var balancer = cluster.hideBehindBalancer()) {
            var _ = client(Duration.ofMinutes(1), List.of(balancer.address())).putAsync(KEY, VALUE);
            poll(() -> {
                int connections = cluster.members().stream().mapToInt(FakeMember::accepted).sum();
                assertTrue(connections <= 1 + 4 + millis() / 1_000, connections + " connections");
                return connections >= 6;
            });
        }
    }

    @Test
    void aMemberIsSoughtAtTheEndpointsAfterHalfASecond() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            MemberStatus status =
                    clientOfFirstMember()
                            .atMember("n1")
                            .statusAsync("127.0.0.1:" + silent.getLocalPort())
                            .join();
            assertEquals("n1", status.header().node());
            assertTrue(millis() >= 490);
        }
    }

    @Test
    void aNameWhoseAddressRefusesIsResolvedAgainAndAgain() {
        var lookups = new AtomicInteger();
        cluster.member(1).kill();
        var builder =
                KvClient.builder()
                        .endpoints(
                                List.of(
                                        cluster.member(1)
                                                .address()
                                                .replace("127.0.0.1", "members.test")))
                        .hostNames(_ -> {
                            lookups.incrementAndGet();
                            return List.of(InetAddress.getLoopbackAddress());
                        });
        try (KvClient client = builder.build()) {
            var put = withTimeout(client, Duration.ofMinutes(1)).putAsync(KEY, VALUE);
            poll(() -> lookups.get() >= 4);
            assertFalse(put.isDone());
        }
    }
}
