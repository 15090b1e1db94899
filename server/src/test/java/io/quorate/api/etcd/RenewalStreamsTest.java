package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.etcd.Etcd.LeaseKeepAliveRequest;
import io.quorate.etcd.Etcd.LeaseKeepAliveResponse;
import io.quorate.etcd.LeaseGrpc;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** When a member ends a stream of renewals, with the shipped timeouts. */
final class RenewalStreamsTest {

    private static final List<String> OPEN = List.of();
    private static final List<String> SENT_AWAY =
            List.of("there is no connection available", "the handler is cancelled");

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nowNanos;
    private final RenewalStreams streams = new RenewalStreams(loop.eventLoop(), () -> nowNanos);
    private final Map<Integer, Long> leaderlessSince = new TreeMap<>();
    private OptionalLong silentSince = OptionalLong.empty();
    private final EtcdGroup first = group(1, Duration.ofMillis(300));
    private final EtcdGroup second = group(2, Duration.ofMillis(1_200));
    private final SelectedKeyspace tenant = new SelectedKeyspace(5, "shop", second.id, false);

    private EtcdGroup group(int id, Duration timeout) {
        return group(id, timeout, Optional.empty());
    }

    private EtcdGroup group(int id, Duration timeout, Optional<NodeId> leader) {
        EngineView follower =
                EngineValues.status(
                        EngineStatus.Role.FOLLOWER, 3, leader, 0, 0, new TreeMap<>(), Members.NONE);
        var replica =
                new EtcdGroup.Replica(
                        new GroupId(id),
                        null,
                        follower,
                        null,
                        null,
                        () -> true,
                        timeout,
                        () -> nowNanos - leaderlessSince.getOrDefault(id, nowNanos));
        var membership =
                new EtcdApi.Membership(
                        _ -> List.of(),
                        () -> false,
                        () -> false,
                        () -> nowNanos - silentSince.orElse(nowNanos));
        return new EtcdGroup(replica, null, membership, loop.eventLoop());
    }

    private void pass(long millis) {
        for (long i = 0; i < millis; i += RenewalStreams.CHECK_MILLIS) {
            nowNanos += MILLISECONDS.toNanos(RenewalStreams.CHECK_MILLIS);
            loop.advanceTimeBy(RenewalStreams.CHECK_MILLIS, MILLISECONDS);
            loop.runPendingTasks();
        }
    }

    /** A client's call, which notes how it ends. */
    private final class Client extends ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {

        final List<String> events = new ArrayList<>();
        final RenewalStreams.RenewalCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream =
                streams.open(this, first);
        final Listener<LeaseKeepAliveRequest> listener =
                stream.start(_ ->
                        new Listener<>() {
                            @Override
                            public void onCancel() {
                                events.add("the handler is cancelled");
                            }
                        });

        Client in(SelectedKeyspace keyspace, EtcdGroup group) {
            stream.routedTo(
                    new EtcdNode(null, null, null, first, group, keyspace, null, null, 7, 1, ""));
            return this;
        }

        Client renew() {
            listener.onMessage(LeaseKeepAliveRequest.getDefaultInstance());
            return this;
        }

        Client answer(long ttlSeconds) {
            stream.sendMessage(LeaseKeepAliveResponse.newBuilder().setTTL(ttlSeconds).build());
            return this;
        }

        void assertSentAwayAfter(long millis) {
            pass(millis - RenewalStreams.CHECK_MILLIS);
            assertEquals(OPEN, events);
            pass(RenewalStreams.CHECK_MILLIS);
            assertEquals(SENT_AWAY, events);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add(status.getDescription());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(LeaseKeepAliveResponse response) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse>
                getMethodDescriptor() {
            return LeaseGrpc.getLeaseKeepAliveMethod();
        }
    }

    private Client ofDefault() {
        return new Client().in(SelectedKeyspace.DEFAULT, first);
    }

    @Test
    void theWaitCountsFromTheLossOfTheLeaderForIdleAndNewStreams() {
        Client idle = ofDefault();
        leaderlessSince.put(1, nowNanos);
        idle.assertSentAwayAfter(1_000);
        ofDefault().renew().assertSentAwayAfter(RenewalStreams.CHECK_MILLIS);

        idle.stream.close(Status.CANCELLED, new Metadata());
        idle.listener.onCancel();
        assertEquals(SENT_AWAY, idle.events);
    }

    @Test
    void noLeaderIsSaidOnlyAfterFiveSeconds() {
        leaderlessSince.put(1, nowNanos);
        pass(4_900);
        ofDefault().assertSentAwayAfter(RenewalStreams.CHECK_MILLIS);
        Client late = ofDefault();
        pass(RenewalStreams.CHECK_MILLIS);
        assertEquals("etcdserver: no leader", late.events.getFirst());
    }

    @Test
    void anElectionEndsNoStream() {
        Client busy = ofDefault().renew().answer(5).renew();
        Client ofTenant = new Client().in(tenant, second).renew().answer(10).renew();
        leaderlessSince.put(2, nowNanos);
        pass(900);
        leaderlessSince.put(1, nowNanos);
        pass(950);
        leaderlessSince.remove(1);
        busy.answer(5);
        pass(500);
        leaderlessSince.remove(2);
        ofTenant.answer(10);
        pass(60_000);
        assertEquals(List.of(OPEN, OPEN), List.of(busy.events, ofTenant.events));
    }

    @Test
    void aTenantGoesOnWithoutALeaderOfGroupOneUntilARenewalIsLate() {
        Client client = new Client().in(tenant, second).renew().answer(60);
        leaderlessSince.put(1, nowNanos);
        pass(60_000);
        client.renew();
        pass(400);
        client.answer(60).renew().assertSentAwayAfter(500);
        new Client().in(tenant, first).renew().assertSentAwayAfter(500);
        new Client().assertSentAwayAfter(500);
    }

    @Test
    void aMemberThatHearsNobodyDoesNotWaitUntilItMissesItsLeader() {
        silentSince = OptionalLong.of(nowNanos);
        ofDefault().renew().assertSentAwayAfter(1_250);
        new Client().in(tenant, second).renew().assertSentAwayAfter(100);
    }

    @Test
    void aRenewalWaitsOnlyForAShareOfTheShortestLeaseEvenWithALeader() {
        ofDefault().renew().answer(10).renew().answer(60).renew().assertSentAwayAfter(4_000);
        ofDefault().renew().answer(2).renew().assertSentAwayAfter(2_000);
        new Client().in(tenant, first).renew().assertSentAwayAfter(2_000);
    }

    /** Such a follower ends its watches, but passes renewals on to its leader. */
    @Test
    void aFollowerThatItsDiskHoldsBackHasNotLostItsLeader() {
        leaderlessSince.put(1, nowNanos - Duration.ofMinutes(1).toNanos());
        assertTrue(first.hasLostLeader());
        assertFalse(
                group(1, Duration.ofMillis(300), Optional.of(new NodeId("n2"))).hasLostLeader());
    }
}
