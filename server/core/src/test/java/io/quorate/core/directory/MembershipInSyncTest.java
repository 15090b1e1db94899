package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Members;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** When a group has the members of group 1. */
final class MembershipInSyncTest {

    private static final List<NodeId> TWO = List.of(new NodeId("n1"), new NodeId("n2"));
    private static final List<NodeId> THIRD = List.of(new NodeId("n3"));
    private static final Members CLUSTER = Members.withoutAddresses(TWO, THIRD);

    private static boolean hasArrived(Members members, long membersIndex) {
        var status =
                EngineValues.status(
                        EngineStatus.Role.LEADER,
                        1,
                        Optional.empty(),
                        5,
                        6,
                        new TreeMap<>(),
                        members,
                        membersIndex);
        return MembershipSync.isInSync(status, CLUSTER);
    }

    @Test
    void theMembershipMustBeCommitted() {
        assertEquals(List.of(true, false), List.of(hasArrived(CLUSTER, 5), hasArrived(CLUSTER, 6)));
    }

    @Test
    void itMustHaveTheSameVotersAndLearnersAndNoChangeUnderWay() {
        assertFalse(hasArrived(Members.withoutAddresses(TWO, List.of()), 5));
        assertFalse(hasArrived(Members.withoutAddresses(CLUSTER.ids(), List.of()), 5));
        assertFalse(hasArrived(CLUSTER.towards(CLUSTER.target()), 5));
    }
}
