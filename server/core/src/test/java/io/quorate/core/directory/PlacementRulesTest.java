package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.ReplicaSetSync.Progress;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.PlacementChange.BeginMove;
import io.quorate.core.placement.PlacementChange.CancelMove;
import io.quorate.core.placement.PlacementChange.EndMove;
import io.quorate.core.placement.PlacementChange.SetCopies;
import io.quorate.core.placement.PlacementChange.SetDraining;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A move in group 1's directory, and what the nodes and the group's leader make of it. */
final class PlacementRulesTest {

    private static final GroupId GROUP = new GroupId(2);
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final Members CLUSTER = voters(List.of(), N1, N2, N3, N4);

    private Directory directory =
            Directory.EMPTY.with(
                    new Keyspace(
                            2,
                            "k",
                            1,
                            Keyspace.Replication.CONSENSUS,
                            KeyspaceLimits.NONE,
                            new Usage(0, 0),
                            Keyspace.Stage.LIVE),
                    Route.InGroup.placedOn(EngineKind.RAFT, 3, List.of(N1, N2, N3), List.of()));

    private static Members voters(List<NodeId> removed, NodeId... ids) {
        var voter = Member.Suffrage.VOTER;
        return new Members(
                Members.Phase.SETTLED,
                Stream.of(ids)
                        .map(id -> new Member(id, "", OptionalLong.of(1), voter, voter))
                        .toList(),
                removed);
    }

    private static BeginMove move(long after, NodeId from, NodeId to) {
        return new BeginMove(
                GROUP, after, Optional.of(from), Optional.of(to), ReplicaMove.Reason.OPERATOR);
    }

    /** Each change and each directory also goes through its encoding. */
    private void apply(PlacementChange... changes) {
        for (PlacementChange change : changes) {
            var command = new Command.ChangePlacement(change);
            assertEquals(command, CommandCodec.decode(CommandCodec.encode(command)));
            directory = PlacementRules.apply(change, directory, CLUSTER);
            assertEquals(directory, Directory.decode(directory.encode()));
        }
    }

    private void assertRefused(String why, PlacementChange change) {
        assertEquals(Optional.of(why), PlacementRules.whyNot(change, directory, CLUSTER));
        assertEquals(directory, PlacementRules.apply(change, directory, CLUSTER));
    }

    private ReplicaSet set() {
        return directory.replicasOf(GROUP).orElseThrow();
    }

    private Progress progress(Members group) {
        return ReplicaSetSync.progress(set(), group, _ -> true);
    }

    private List<MembershipChange> steps(Members group) {
        return ReplicaSetSync.steps(group, set(), _ -> true);
    }

    private static BeginMove standbyOn(long after, NodeId node) {
        return new BeginMove(
                GROUP, after, Optional.empty(), Optional.of(node), ReplicaMove.Reason.STANDBY);
    }

    private GroupId logOn(NodeId node) {
        return new Roster(directory, node).replicas().getFirst().log();
    }

    @Test
    void aGroupThatReturnsToANodeHasANewIdAndANewLogThere() {
        apply(move(0, N1, N4), new EndMove(GROUP, 1, true));
        GroupId first = logOn(N4);
        apply(move(1, N4, N1), new EndMove(GROUP, 2, true), move(2, N1, N4));
        assertNotEquals(first, logOn(N4));
        assertTrue(new Roster(directory, N4).isRetired(first));
        assertTrue(new Roster(directory, N1).isRetired(GROUP));
    }

    @Test
    void theOldReplicaStaysUntilItsMoveHasFinished() {
        apply(move(0, N1, N4));
        assertFalse(new Roster(directory, N1).isRetired(GROUP));
        apply(new CancelMove(GROUP, 1));
        assertEquals(4, set().nodes().size());
        apply(new EndMove(GROUP, 1, false));
        assertEquals(List.of(N1, N2, N3), List.copyOf(set().holders()));
    }

    @Test
    void aLateChangeHasNoEffect() {
        apply(move(0, N1, N4), new EndMove(GROUP, 1, false));
        assertRefused("group 2 has another move", move(0, N1, N4));
        apply(move(1, N2, N4));
        assertRefused("the group has no open move", new EndMove(GROUP, 1, true));
        assertRefused("group 2 has another move", move(2, N1, N4));
    }

    @Test
    void aChangeThatDoesNotFitIsRefusedWithItsCause() {
        assertRefused("n2 has a replica of group 2 already", move(0, N1, N2));
        assertRefused("n4 has no replica of group 2", move(0, N4, N1));
        assertRefused("n9 is not a member", move(0, N1, new NodeId("n9")));
        assertRefused("n9 is not a member", new SetDraining(new NodeId("n9"), false));
        assertRefused(
                "5 copies need as many members, and the cluster has 4",
                new SetCopies(GROUP, 5, CLUSTER.ids()));
        assertRefused(
                "group 2 has no replica to spare",
                new BeginMove(
                        GROUP, 0, Optional.of(N1), Optional.empty(), ReplicaMove.Reason.COPIES));
        apply(new SetDraining(N4, true));
        assertRefused("n4 is draining", move(0, N1, N4));
    }

    @Test
    void aLeaderWithAnOldDirectoryDoesNotBeginAnUndoneMoveAgain() {
        apply(move(0, N1, N4));
        Members undone = voters(List.of(N4.replica(1)), N1, N2, N3);
        assertEquals(Progress.UNDONE, progress(undone));
        assertEquals(List.of(), steps(undone));
    }

    @Test
    void aCancelledMoveThatHasNotBegunEndsOnlyWhenItsIdIsUsedUp() {
        apply(move(0, N1, N4), new CancelMove(GROUP, 1));
        Members before = voters(List.of(), N1, N2, N3);
        assertEquals(Progress.WAITING, progress(before));
        assertEquals(
                List.of(new MembershipChange.AddLearners(new TreeMap<>(Map.of(N4.replica(1), "")))),
                steps(before));
    }

    @Test
    void aLeaderWithAnOldDirectoryKeepsAReplicaThatALaterMoveHasAdded() {
        assertEquals(List.of(), steps(voters(List.of(N1), N2, N3, N4.replica(1))));
    }

    @Test
    void aNewStandbyCountsOnlyOnceItHasTheData() {
        apply(standbyOn(0, N4));
        Members joined = Members.withoutAddresses(List.of(N1, N2, N3), List.of(N4.replica(1)));

        assertEquals(Progress.COPYING, ReplicaSetSync.progress(set(), joined, _ -> false));
        assertEquals(Progress.FINISHED, progress(joined));
        apply(new EndMove(GROUP, 1, true));
        assertEquals(List.of(N4.replica(1)), List.copyOf(set().learners()));
        assertEquals(List.of(), steps(joined));
    }

    @Test
    void aCancelledStandbyNeverCountsAsFinished() {
        apply(standbyOn(0, N4), new CancelMove(GROUP, 1));

        assertRefused("the move was cancelled", new EndMove(GROUP, 1, true));
    }

    @Test
    void aLeaderWithAnOldDirectoryDoesNotUndoASwitchover() {
        Members first = Members.withoutAddresses(List.of(N1, N2, N3), List.of());
        ReplicaSet old = set();
        apply(copies(1), new PlacementChange.Switchover(GROUP, 0, new TreeSet<>(List.of(N1))));
        var step = (MembershipChange.Result.Valid) steps(first).getFirst().from(first);
        Members switched = first.towards(step.target()).settled();

        assertEquals(set().voters(), switched.voters());
        assertEquals(List.of(), ReplicaSetSync.steps(switched, old, _ -> true));
        assertRefused(
                "the group's replicas have changed",
                new PlacementChange.Switchover(GROUP, 0, old.voters()));
    }

    @Test
    void aSwitchoverThatWasPlannedForFewerCopiesIsRefused() {
        apply(copies(2));
        var planned = new PlacementChange.Switchover(GROUP, 0, new TreeSet<>(List.of(N1, N2)));

        apply(copies(3));

        assertRefused("too few replicas would vote", planned);
    }

    private static SetCopies copies(int copies) {
        return new SetCopies(GROUP, copies, CLUSTER.ids());
    }

    @Test
    void aMoveGoesOnWhenASwitchoverIsCalledOff() {
        Members first = Members.withoutAddresses(List.of(N1, N2), List.of(N3));
        apply(copies(1), new PlacementChange.Switchover(GROUP, 0, new TreeSet<>(List.of(N3))));
        Members group = afterStep(first);
        var cancel = new PlacementChange.CancelSwitchover(GROUP, 2, first.voters());

        apply(move(1, N1, N4), cancel);
        for (int step = 0; step < 2; step++) group = afterStep(group).settled();

        assertEquals(Progress.FINISHED, progress(group));
        assertEquals(List.of(N2, N4.replica(1)), List.copyOf(group.voters()));
        assertRefused("the group's replicas have changed", cancel);
    }

    private Members afterStep(Members group) {
        return group.towards(
                ((MembershipChange.Result.Valid) steps(group).getFirst().from(group)).target());
    }

    @Test
    void aPromotionEndsTheMoveAndSkipsReplicaNumbers() {
        apply(move(0, N1, N4));
        directory = PlacementRules.promoted(directory, voters(List.of(N1, N2), N3, N4), 3);

        assertEquals(List.of(N3, N4.replica(1)), List.copyOf(set().voters()));
        assertEquals(Optional.empty(), set().move());
        assertTrue(directory.placement().lastReplica() > 1_000);
    }

    @Test
    void aLostGroupHasNoReplicasUntilItBeginsAgainWithNewOnes() {
        assertRefused(
                "the group is not lost",
                new PlacementChange.Recreate(GROUP, 0, List.of(N1), List.of(), 7));
        apply(move(0, N1, N4), new PlacementChange.MarkLost(GROUP, 0));
        assertFalse(directory.isLost(GROUP));

        apply(new PlacementChange.MarkLost(GROUP, 1));
        assertTrue(directory.isLost(GROUP));
        assertEquals(List.of(), new Roster(directory, N4).replicas());
        assertEquals(List.of(GroupId.FIRST), directory.consensusGroups());
        assertRefused("group 2 is lost: see 'kvctl keyspace recover'", move(2, N1, N4));

        var recreate = new PlacementChange.Recreate(GROUP, 2, List.of(N1, N4), List.of(), 7);
        apply(recreate);
        assertEquals(
                List.of(N1.replica(2), N4.replica(3)),
                List.copyOf(directory.replicasOf(GROUP).orElseThrow().voters()));
        assertEquals(Map.of(GROUP, 1), directory.placement().losses());
        assertRefused("the group is not lost", recreate);
    }

    @Test
    void aDeletionRecordsTheLossOnlyOfAGroupWithoutAMajority() {
        assertEquals(
                directory, LostGroups.beforeDeletion(directory, 2, voters(List.of(N1), N2, N3)));
        Directory next = LostGroups.beforeDeletion(directory, 2, voters(List.of(N1, N2), N3));
        assertEquals(Map.of(GROUP, 1), next.without(2).placement().losses());
    }
}
