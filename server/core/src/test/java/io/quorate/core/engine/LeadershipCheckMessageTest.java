package io.quorate.core.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.Optional;

class LeadershipCheckMessageTest {

    private static final NodeId LEADER = new NodeId("n1");

    private static boolean confirms(long term, Optional<NodeId> leader) {
        var view =
                new EngineStatus(
                        EngineStatus.Role.FOLLOWER,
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
        assertTrue(confirms(5, Optional.of(LEADER)));
        assertFalse(confirms(6, Optional.of(LEADER)));
        assertFalse(confirms(5, Optional.of(new NodeId("n2"))));
        assertFalse(confirms(5, Optional.empty()));
    }

    @Test
    void aResponseReplacesOnlyEarlierOnesOfItsTerm() {
        var response = new LeadershipCheck.Response(5, 2);
        assertTrue(response.replaces(new LeadershipCheck.Response(5, 1)));
        assertFalse(response.replaces(new LeadershipCheck.Response(5, 3)));
        assertFalse(response.replaces(new LeadershipCheck.Response(4, 1)));
    }
}
