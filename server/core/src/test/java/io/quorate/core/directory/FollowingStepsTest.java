package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Which members the next step of a group names. */
final class FollowingStepsTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final Members CLUSTER =
            Members.ofVoters(new TreeMap<>(Map.of(N1, "a:1", N2, "a:2")));

    @Test
    void aVoterThatLeavesTheClusterGetsNoVoteInAGroup() {
        Members leaving =
                CLUSTER.towards(Members.ofVoters(new TreeMap<>(Map.of(N1, "a:1"))).target());
        Members group =
                Members.settled(new TreeMap<>(Map.of(N1, "a:1")), new TreeMap<>(Map.of(N2, "a:2")));
        assertEquals(List.of(), MembershipSync.steps(group, leaving));
    }

    @Test
    void onlyAMemberThatHasMovedGetsANewAddress() {
        Members group = Members.ofVoters(new TreeMap<>(Map.of(N1, "a:1", N2, "old:2")));
        assertEquals(
                List.of(new MembershipChange.Readdress(new TreeMap<>(Map.of(N2, "a:2")))),
                MembershipSync.steps(group, CLUSTER));
    }
}
