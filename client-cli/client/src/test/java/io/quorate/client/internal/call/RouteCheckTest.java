package io.quorate.client.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Routing;
import io.quorate.v1.KeyspaceRoute;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Which routes a call follows. RecreatedKeyspaceIT has real members. */
final class RouteCheckTest {

    /** Routes use their client only to make calls, and these tests make none. */
    private final Routes routes =
            new Routes(null, new Routing(List.of("member.invalid:7101"), new SplittableRandom(1)));

    private final RouteCheck check = new RouteCheck(routes);

    private static KeyspaceRoute confirmed(int group) {
        return KeyspaceRoute.newBuilder().setKeyspace("orders").setGroup(group).build();
    }

    private static KeyspaceRoute unconfirmed(int group) {
        return confirmed(group).toBuilder().setUnconfirmed(true).build();
    }

    @Test
    void aConfirmedRouteComesBeforeThatOfACutOffMember() {
        assertEquals(Optional.empty(), check.decide(0, unconfirmed(2)));
        assertEquals(Optional.of(confirmed(3)), check.decide(0, confirmed(3)));
    }

    @Test
    void withoutAMajorityTheNewestRouteIsFollowed() {
        assertEquals(Optional.empty(), check.decide(0, unconfirmed(3)));
        assertEquals(Optional.empty(), check.decide(0, unconfirmed(2)));
        assertEquals(Optional.empty(), check.decide(0, unconfirmed(2)));
        assertEquals(Optional.of(unconfirmed(3)), check.decide(0, unconfirmed(2)));
    }

    @Test
    void theSearchForAMajorityEndsInTime() {
        check.decide(0, unconfirmed(2));
        assertEquals(
                Optional.of(unconfirmed(2)), check.decide(RouteCheck.SEARCH_NANOS, unconfirmed(2)));
    }

    @Test
    void anUnconfirmedRouteToAnEndedGroupIsNeverFollowed() {
        routes.invalidate("orders", 2);
        for (int i = 0; i < 10; i++) {
            assertEquals(
                    Optional.empty(), check.decide(i * RouteCheck.SEARCH_NANOS, unconfirmed(2)));
        }
    }

    /** Earlier releases mark no route. */
    @Test
    void anUnmarkedRouteToAnEndedGroupIsFollowedOnlyIfNobodyKnowsBetter() {
        routes.invalidate("orders", 2);
        assertEquals(Optional.empty(), check.decide(0, confirmed(2)));
        assertEquals(
                Optional.of(confirmed(2)), check.decide(RouteCheck.SEARCH_NANOS, confirmed(2)));
    }

    @Test
    void theClientForgetsAnEndedGroup() {
        GroupHandle old = routes.group(2);
        routes.learn(confirmed(2));

        routes.deleted("orders");

        assertTrue(old.hasEnded());
        assertNotSame(old, routes.group(2));
        assertEquals(Optional.empty(), routes.known("orders"));
    }
}
