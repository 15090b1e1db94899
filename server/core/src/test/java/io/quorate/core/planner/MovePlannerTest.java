package io.quorate.core.planner;

import static io.quorate.core.planner.PlannedCluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaMove.Reason;
import io.quorate.core.planner.NodeState.Health;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

final class MovePlannerTest {

    private static final GroupId SECOND = new GroupId(2);

    private static List<String> obstacles(PlannedCluster cluster) {
        return cluster.plan().obstacles().stream().map(MovePlan.Obstacle::why).distinct().toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("slow")
    void aJoiningNodeGetsItsShareOfAThousandGroupsWithFewMoves(int zones) {
        int nodes = 64;
        var cluster = new PlannedCluster(3).grow(nodes - 1, zones).create(1_000);
        cluster.rest();

        int moves = cluster.grow(1, zones).rest();

        int share = 3_000 / nodes;
        assertTrue(moves <= 1.2 * share, moves + " moves");
        var counts =
                IntStream.rangeClosed(1, nodes).mapToLong(cluster::replicasOn).summaryStatistics();
        // With zones, all groups of the fullest node may have a replica in the emptiest one's zone.
        assertTrue(counts.getMax() - counts.getMin() <= (zones == 1 ? 1 : 2), counts::toString);
        cluster.assertSpread(Math.min(3, zones), 3);
    }

    @Test
    void doublingTheNodesMovesHalfOfTheReplicasOnce() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(12);
        assertEquals(18, cluster.grow(3, 1).rest());
    }

    @Test
    void aNodeIsInNoMoreThanTwoMovesAtOnce() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(12).grow(1, 1);
        cluster.plan().changes().forEach(cluster::apply);
        assertEquals(NodeLoads.MOVES_MAX, cluster.replicasOn(4));
        assertEquals(List.of(), cluster.plan().changes());
    }

    @Test
    void copiesGoToDifferentHostsOnceThereAreSome() {
        var cluster = new PlannedCluster(3);
        for (int i = 0; i < 4; i++) cluster.add("", "big");
        cluster.create(8).add("", "second");
        cluster.add("", "third");
        cluster.rest();
        cluster.assertSpread(1, 3);
    }

    /** In a diverged group, the leader has the state that the operator has chosen. */
    @Test
    void aGroupWithTooManyReplicasKeepsItsLeaders() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(1);
        NodeId leader = cluster.state().groups().get(SECOND).leader();
        cluster.apply(new PlacementChange.SetCopies(SECOND, 1, new TreeSet<>()));
        cluster.rest();
        assertEquals(leader, cluster.state().groups().get(SECOND).leader());
    }

    @Test
    void aRestartingNodeKeepsItsReplicasAndADeadOneLosesThem() {
        var cluster = new PlannedCluster(3).grow(6, 3).create(8);
        cluster.set(2, Health.DOWN);
        assertEquals(0, cluster.rest());
        cluster.set(2, Health.DEAD);
        cluster.rest();
        assertEquals(0, cluster.replicasOn(2));
        cluster.assertSpread(3, 3);
    }

    @Test
    void nothingIsRepairedWhileAThirdOfTheMembersIsDown() {
        var cluster = new PlannedCluster(3).grow(6, 1).create(8);
        cluster.set(1, Health.DEAD);
        cluster.set(4, Health.DEAD);
        assertEquals(0, cluster.rest());
        assertEquals(List.of("a third of the members is down"), obstacles(cluster));
    }

    @Test
    void aDrainWithoutATargetWaitsAndSaysWhy() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(2);
        cluster.apply(new PlacementChange.SetDraining(node(1), true));
        assertEquals(0, cluster.rest());
        assertEquals(
                List.of("no member can take the replica: every member has one"),
                obstacles(cluster));
        cluster.grow(1, 1).rest();
        assertEquals(0, cluster.replicasOn(1));
    }

    @Test
    void aDrainDoesNotNarrowAGroupToFewerZones() {
        var cluster = new PlannedCluster(3).grow(5, 3).create(4);
        cluster.apply(new PlacementChange.SetDraining(node(3), true));
        cluster.rest();
        cluster.assertSpread(3, 3);
        assertTrue(obstacles(cluster).getFirst().endsWith("in fewer zones"));
    }

    @Test
    void aFullerDiskGivesUpReplicasAndAFullOneGetsNone() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(1).grow(2, 1);
        cluster.setGroupBytes(10);
        cluster.set(1, Health.UP, new DiskUsage(90, 10));
        cluster.set(4, Health.UP, new DiskUsage(65, 35));
        assertEquals(
                List.of(
                        new PlacementChange.BeginMove(
                                SECOND,
                                0,
                                Optional.of(node(1)),
                                Optional.of(node(5)),
                                Reason.DISK)),
                cluster.plan().changes());
    }

    @Test
    void aMoveToASilentNodeIsCancelled() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(1).grow(1, 1);
        cluster.apply(
                new PlacementChange.BeginMove(
                        SECOND, 0, Optional.of(node(1)), Optional.of(node(4)), Reason.OPERATOR));
        cluster.set(4, Health.DOWN);
        assertEquals(List.of(), cluster.plan().changes());
        cluster.set(4, Health.STALLED);
        assertEquals(List.of(new PlacementChange.CancelMove(SECOND, 1)), cluster.plan().changes());
    }

    @Test
    void aGroupThatWasOnAllMembersKeepsItsVotersWhileItShrinks() {
        var cluster = new PlannedCluster(3).grow(6, 1);
        cluster.createOnAll(3);
        assertEquals(3, cluster.rest());
        assertEquals(List.of(node(1), node(2), node(3)), List.copyOf(cluster.holders().getFirst()));
    }

    @Test
    void aPausedPlannerMovesNothing() {
        var cluster = new PlannedCluster(3).grow(4, 1).create(8).grow(2, 1);
        cluster.apply(new PlacementChange.SetPaused(true));
        cluster.set(1, Health.DEAD);
        assertEquals(0, cluster.rest());
        assertEquals(List.of("placement is paused"), obstacles(cluster));
        assertEquals(List.of(), LeaderPlanner.plan(cluster.state()));
    }

    @Test
    void leadershipsGoToNodesThatHaveFewer() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(3);
        assertEquals(
                List.of(node(2), node(3)),
                LeaderPlanner.plan(cluster.state()).stream()
                        .map(LeaderPlanner.Transfer::to)
                        .toList());
    }

    @Test
    void aLearnerGetsADeadVotersVoteOnlyIfTheOperatorHasAskedForVoters() {
        var cluster = new PlannedCluster(3).grow(4, 1).create(1);
        cluster.set(1, Health.DEAD);
        assertEquals(Optional.empty(), VoterPlanner.plan(cluster.state()));
        cluster.apply(new PlacementChange.SetVoters(3));
        assertEquals(
                List.of(node(2), node(3), node(4)),
                List.copyOf(VoterPlanner.plan(cluster.state()).orElseThrow()));
    }

    @Test
    void aStandbySiteGetsLearnersAndASwitchoverMovesNoData() {
        var cluster = new PlannedCluster(3).grow(4, 1).create(8).in("west").grow(4, 1);

        assertEquals(24, cluster.rest());
        cluster.assertRoles("east", 3, 3);
        cluster.switchTo(5, 6, 7);
        assertEquals(0, cluster.rest());
        cluster.assertRoles("west", 3, 3);
    }

    @Test
    void eachSiteRepairsItsOwnReplicasWhateverBecomesOfTheOther() {
        var cluster = new PlannedCluster(3).grow(4, 1).in("west").grow(2, 1).create(4);
        for (int dead : List.of(1, 5, 6)) cluster.set(dead, Health.DEAD);
        cluster.rest();

        assertEquals(0, cluster.replicasOn(1));
        cluster.assertRoles("east", 3, 2);
    }

    @Test
    void aGroupKeepsItsVotersUntilTheNewPrimarySiteHasAsMany() {
        var cluster = new PlannedCluster(3).grow(3, 1).in("west").grow(3, 1).create(1);
        cluster.set(6, Health.DOWN);
        cluster.switchTo(4, 5, 6);
        cluster.rest();

        cluster.assertRoles("east", 3, 3);
    }

    /** A group whose switchover from n01..n03 to n05..n07 is logged, and has not happened yet. */
    private static PlannedCluster switching() {
        var cluster = new PlannedCluster(3).grow(3, 1).create(1).grow(1, 1).in("west").grow(3, 1);
        cluster.rest();
        cluster.holdVotes();
        cluster.switchTo(5, 6, 7);
        cluster.rest();
        cluster.assertRoles("west", 3, 3);
        return cluster;
    }

    @Test
    void aSwitchoverThatWaitsForALostReplicaIsCalledOffEvenDuringAMove() {
        PlannedCluster cluster = switching();
        cluster.apply(new PlacementChange.SetDraining(node(1), true));
        cluster.plan().changes().forEach(cluster::apply);
        cluster.set(6, Health.DOWN);
        assertEquals(List.of(), cluster.plan().changes());

        cluster.set(6, Health.STALLED);
        cluster.rest();

        cluster.assertRoles("east", 3, 3);
        assertEquals(1, cluster.replicasOn(4), "the move is still open");
    }

    @Test
    void aGroupGivesUpNoReplicaThatStillVotesInItsOldSite() {
        PlannedCluster cluster = switching();
        cluster.apply(new PlacementChange.SetCopies(SECOND, 1, new TreeSet<>()));

        cluster.rest();

        assertEquals(List.of("the group is switching over"), obstacles(cluster));
    }

    @Test
    void aVoteOfGroupOneStaysInThePrimarySite() {
        var cluster = new PlannedCluster(3).grow(3, 1).in("west").grow(3, 1).create(1);
        cluster.apply(new PlacementChange.SetDraining(node(1), true));

        assertEquals(Optional.empty(), VoterPlanner.plan(cluster.state()));
    }

    @Test
    void ringsMoveOnlyOffADrainingNodeAndAlsoToLearners() {
        var cluster = new PlannedCluster(3).grow(3, 3).createRings(4).grow(4, 3);
        cluster.apply(new PlacementChange.SetVoters(3));
        assertEquals(0, cluster.rest());

        cluster.apply(new PlacementChange.SetDraining(node(1), true));
        assertEquals(4, cluster.rest());
        assertEquals(List.of(2L, 2L), List.of(cluster.replicasOn(4), cluster.replicasOn(7)));
        cluster.assertSpread(3, 3);
        assertEquals(2, cluster.ring(SECOND).settings().w());
    }

    /**
     * Five voters and a learner, of which n04 is dead and n05 drains. A ring is on the first three.
     */
    private static PlannedCluster ringAmongUnfitVoters() {
        var cluster = new PlannedCluster(3).grow(6, 1).createRings(1);
        cluster.switchTo(1, 2, 3, 4, 5);
        cluster.set(4, Health.DEAD);
        cluster.apply(new PlacementChange.SetDraining(node(5), true));
        return cluster;
    }

    @Test
    void aRemovedMembersRingGoesToNoDeadOrDrainingVoterEvenInAPause() {
        PlannedCluster cluster = ringAmongUnfitVoters();
        cluster.apply(new PlacementChange.SetPaused(true));

        cluster.remove(1);
        cluster.rest();

        assertEquals(List.of(node(2), node(3), node(6)), cluster.ring(SECOND).holders());
    }

    @Test
    void aRingLacksARemovedReplicaUntilAMemberCanTakeIt() {
        PlannedCluster cluster = ringAmongUnfitVoters();
        cluster.set(6, Health.DOWN);

        cluster.remove(1);
        cluster.rest();

        assertEquals(List.of(node(2), node(3)), cluster.ring(SECOND).replicas());
        String why = "n04 is down; n05 is draining; n06 is down";
        assertEquals(List.of("no member can take the replica: " + why), obstacles(cluster));
        cluster.set(4, Health.UP);
        cluster.rest();
        assertEquals(List.of(node(2), node(3), node(4)), cluster.ring(SECOND).holders());
    }

    @Test
    void aRingThatLosesItsTargetAndAReplicaDuringAMoveGetsAllItsCopies() {
        PlannedCluster cluster = ringAmongUnfitVoters().grow(1, 1);
        cluster.apply(
                new PlacementChange.MoveRing(
                        SECOND,
                        cluster.ring(SECOND).version(),
                        new TreeSet<>(List.of(node(2), node(3), node(6)))));

        cluster.remove(6);
        cluster.remove(2);
        cluster.rest();

        assertEquals(List.of(node(1), node(3), node(7)), cluster.ring(SECOND).holders());
    }

    @Test
    void onlyTheOperatorGivesUpARingsDeadReplica() {
        var cluster = new PlannedCluster(3).grow(5, 1).createRings(1);
        cluster.apply(new PlacementChange.SetDraining(node(2), true));
        cluster.set(1, Health.DEAD);

        assertEquals(0, cluster.rest());
        assertEquals(
                List.of("its replica on n01 is down: start that member, or remove it"),
                obstacles(cluster));
    }

    @Test
    void ringsThatWaitForADeadNodeSaySoAndHoldUpNoRepair() {
        var cluster = new PlannedCluster(3).grow(3, 1).createRings(2).create(1).grow(1, 1);
        for (GroupId ring : List.of(SECOND, new GroupId(3)))
            cluster.apply(
                    new PlacementChange.MoveRing(
                            ring,
                            cluster.ring(ring).version(),
                            new TreeSet<>(List.of(node(1), node(3), node(4)))));
        cluster.set(1, Health.DEAD);

        assertEquals(1, cluster.rest());
        assertEquals(
                List.of("its replica on n01 is down: start that member, or remove it"),
                obstacles(cluster));
    }

    @Test
    void ringsThatWaitForARemovedMemberHoldUpNoRepair() {
        var cluster = new PlannedCluster(3).grow(3, 1).createRings(2).create(1).grow(1, 1);
        cluster.remove(1);
        cluster.plan().changes().forEach(cluster::apply);

        assertEquals(1, cluster.rest());
        assertEquals(List.of(), obstacles(cluster));
    }

    @Test
    void aRingsMoveToASilentNodeIsCalledOffAndALateOneIsIgnored() {
        var cluster = new PlannedCluster(3).grow(4, 1).createRings(1);
        cluster.apply(new PlacementChange.SetDraining(node(1), true));
        PlacementChange move = cluster.plan().changes().getFirst();
        cluster.apply(move);
        cluster.set(4, Health.STALLED);
        assertEquals(1, cluster.rest());

        cluster.apply(move);
        assertEquals(List.of(node(1), node(2), node(3)), cluster.ring(SECOND).goal().replicas());
    }

    @Test
    void aRingFollowsTheVotesToAnotherSite() {
        var cluster = new PlannedCluster(3).grow(3, 1).in("west").grow(3, 1).createRings(1);
        cluster.apply(new PlacementChange.SetVoters(3));
        cluster.apply(new PlacementChange.SetPaused(true));
        assertEquals(0, cluster.rest());

        cluster.switchTo(4, 5, 6);
        assertEquals(3, cluster.rest());
        assertEquals(List.of(node(4), node(5), node(6)), cluster.ring(SECOND).goal().replicas());
    }
}
