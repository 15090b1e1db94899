package io.quorate.core.engine;

import static io.quorate.core.engine.EngineStatus.Role.FOLLOWER;
import static io.quorate.core.engine.EngineStatus.Role.MENDING;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.Optional;

class LeadershipCheckRequestTest {

    private static final NodeId LEADER = new NodeId("n1");

    private static boolean confirms(EngineStatus.Role role, long term, Optional<NodeId> leader) {
        var view =
                new EngineStatus(
                        role,
                        term,
                        leader,
                        0,
                        0,
                        0,
                        Collections.emptySortedMap(),
                        Members.NONE,
                        0,
                        OpenSlots.NONE);
        return new LeadershipCheck.Request(5, 1).isConfirmedBy(view, LEADER);
    }

    @Test
    void onlyAFollowerOfThatLeaderInThatTermConfirms() {
        assertTrue(confirms(FOLLOWER, 5, Optional.of(LEADER)));
        assertFalse(confirms(FOLLOWER, 6, Optional.of(LEADER)));
        assertFalse(confirms(FOLLOWER, 5, Optional.of(new NodeId("n2"))));
        assertFalse(confirms(FOLLOWER, 5, Optional.empty()));
    }

    @Test
    void aMemberThatHasLostPromisesConfirmsNothing() {
        assertFalse(confirms(MENDING, 5, Optional.of(LEADER)));
    }
}
