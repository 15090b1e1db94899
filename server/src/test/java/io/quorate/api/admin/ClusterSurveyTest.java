package io.quorate.api.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.Zones;
import io.quorate.v1.Group;
import io.quorate.v1.ListGroupsResponse;
import io.quorate.v1.Role;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

final class ClusterSurveyTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final GroupId RING = new GroupId(2);

    private static ListGroupsResponse.Builder at(long index, int writeQuorum) {
        return ListGroupsResponse.newBuilder()
                .addGroups(
                        Group.newBuilder()
                                .setNumber(1)
                                .setRole(Role.FOLLOWER)
                                .setCommitIndex(index)
                                .setAppliedIndex(index)
                                .setWriteQuorum(writeQuorum)
                                .addAllVoters(List.of("n1", "n2", "n3")));
    }

    private static Ring ring() {
        return Ring.create(
                new RingSettings(3, 2, 2, RingSettings.Conflict.SIBLINGS),
                Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                List.of(N1, N2, N3),
                Zones.NONE);
    }

    @Test
    void aMemberOfABusyGroupOnlyHasToReachWhatWasCommittedAtFirst() {
        var survey =
                new ClusterSurvey(
                        Map.of(N1, at(100, 0).build(), N2, at(99, 0).build(), N3, at(5, 0).build()),
                        Set.of());
        assertEquals(Set.of(N2, N3), survey.lagging());
        survey.update(Set.of(N2, N3), Map.of(N2, at(200, 0).build(), N3, at(6, 0).build()));
        assertEquals(Set.of(N1, N2), survey.of(GroupId.FIRST).orElseThrow().caughtUp());
        survey.update(Set.of(N3), Map.of());
        assertEquals(Set.of(N1, N2), survey.responders());
    }

    @Test
    void theTargetOfAMoveIsEmptyOnlyWhileItHasAppliedNothingAndHearsNoLeader() {
        Predicate<Group.Builder> isEmpty =
                replica -> {
                    var response = at(7, 0).addGroups(replica.setNumber(2)).build();
                    return new ClusterSurvey(Map.of(N1, response), Set.of())
                            .areAllEmpty(Set.of(N1), new GroupId(2));
                };
        Group waiting = Group.newBuilder().setRole(Role.OUTSIDER).build();
        assertTrue(isEmpty.test(waiting.toBuilder()));
        assertFalse(isEmpty.test(waiting.toBuilder().setAppliedIndex(1)));
        assertFalse(isEmpty.test(waiting.toBuilder().setLeader("n2")));
        assertFalse(isEmpty.test(waiting.toBuilder().setRole(Role.FOLLOWER)));
        assertFalse(new ClusterSurvey(Map.of(), Set.of()).areAllEmpty(Set.of(N1), new GroupId(2)));
    }

    @Test
    void aGroupIsDamagedEverywhereOnlyIfEachHolderIsCorruptOrEmpty() {
        ListGroupsResponse corrupt = at(7, 0).addCorruptGroups(1).build();
        var survey = new ClusterSurvey(Map.of(N1, corrupt, N2, at(7, 0).build()), Set.of());
        assertTrue(survey.areAllDamaged(Set.of(N1), GroupId.FIRST));
        assertFalse(survey.areAllDamaged(Set.of(N1, N2), GroupId.FIRST));
        assertFalse(survey.areAllDamaged(Set.of(N1, N3), GroupId.FIRST));
        assertFalse(survey.areAllDamaged(Set.of(N1), new GroupId(2)));
    }

    @Test
    void aMemberThatCannotWriteCountsNowhere() {
        ListGroupsResponse well = at(7, 0).addServingRings(RING.value()).build();
        ListGroupsResponse full = well.toBuilder().setCannotWrite(true).build();
        var survey = new ClusterSurvey(Map.of(N1, well, N2, full, N3, at(7, 0).build()), Set.of());
        assertEquals(Set.of(N1, N3), survey.of(GroupId.FIRST).orElseThrow().caughtUp());
        assertEquals(Set.of(N1), survey.of(RING, ring(), List.of()).serving());
    }

    @Test
    void anOlderReleaseNeitherHidesTheWriteQuorumNorLooksLikeAJoiningReplica() {
        var survey =
                new ClusterSurvey(
                        Map.of(N1, at(7, 2).addServingRings(2).build(), N2, at(8, 0).build()),
                        Set.of(N2));
        assertEquals(2, survey.of(GroupId.FIRST).orElseThrow().writeQuorum());
        assertEquals(Set.of(N1, N2), survey.of(RING, ring(), List.of()).serving());
    }

    @Test
    void aReplicaOfAnOlderReleaseDoesNotCountWhileItReportsThatItJoins() {
        ListGroupsResponse older = at(7, 0).build();
        var survey =
                new ClusterSurvey(
                        Map.of(N1, at(7, 0).addServingRings(2).build(), N2, older, N3, older),
                        Set.of(N2, N3));
        List<RingStatus.Peer> peers =
                List.of(
                        new RingStatus.Peer(N2, Optional.of(ReplicaCondition.SERVING), 0, false),
                        new RingStatus.Peer(N3, Optional.of(ReplicaCondition.JOINING), 0, false));

        assertEquals(Set.of(N1, N2), survey.of(RING, ring(), peers).serving());
    }
}
