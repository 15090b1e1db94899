package io.quorate.replica.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The plan for a placed group, from nodes whose directories differ. */
final class PromotionReportsTest {

    private static final GroupId GROUP = new GroupId(2);
    private static final NodeId E1 = new NodeId("e1");
    private static final NodeId W1 = new NodeId("w1");
    private static final NodeId W2 = new NodeId("w2");
    private static final NodeId W3 = new NodeId("w3");
    private static final Members MEMBERS =
            Members.withoutAddresses(List.of(E1), List.of(W1, W2, W3));
    private static final Sites SITES =
            new Sites(
                    1,
                    new TreeMap<>(Map.of(E1, "east", W1, "west", W2, "west", W3, "west")),
                    0,
                    OptionalLong.empty());

    private final SortedMap<NodeId, NodeReport> byNode = new TreeMap<>();

    /** A node reports its index in group 1 and in the placed group, and that group's learners. */
    private void report(NodeId node, long first, long placed, NodeId... learners) {
        var set = ReplicaSet.of(3, Members.withoutAddresses(List.of(E1), List.of(learners)));
        var cuts = new TreeMap<>(Map.of(GroupId.FIRST, cut(first)));
        if (set.replicaOn(node).isPresent()) cuts.put(GROUP, cut(placed));
        byNode.put(
                node,
                new NodeReport(
                        SITES,
                        MEMBERS,
                        cuts,
                        new TreeMap<>(),
                        new TreeMap<>(Map.of(GROUP, set)),
                        new TreeMap<>()));
    }

    private static NodeReport.Cut cut(long index) {
        return new NodeReport.Cut(index, Optional.empty(), new TreeMap<>(), List.of(), List.of());
    }

    private Reports promotion() {
        return new Reports("west", Optional.empty(), byNode);
    }

    @Test
    void aRetiredReplicaIsNoSourceHoweverLongItsLog() {
        report(W1, 9, 5, W1, W2.replica(7));
        report(W2, 3, 8, W1, W2);
        PromotionPlan plan = promotion().plan(1);

        assertEquals(W1, plan.sources().get(GROUP).replica());
        assertEquals(List.of(W1, W2.replica(7)), List.copyOf(plan.membersOf(GROUP).voters()));
        assertEquals(Set.of(GROUP), promotion().withoutMajority(plan));
    }

    @Test
    void aReplicaIsNoSourceOnceAnotherHasAppliedItsRemoval() {
        report(W1, 9, 8, W1, W2);
        report(W2, 9, 7, W1, W2);
        byNode.get(W1).removed().put(GROUP, List.of(W1));
        assertEquals(W1, promotion().plan(1).sources().get(GROUP).replica());

        byNode.get(W2).removed().put(GROUP, List.of(W1));
        assertEquals(W2, promotion().plan(1).sources().get(GROUP).replica());
    }

    @Test
    void fromVersion10TheLongestLogGoesOnEvenIfItsReplicaWasRemoved() {
        report(W1, 9, 8, W1, W2);
        report(W2, 9, 7, W1, W2);
        byNode.get(W2).removed().put(GROUP, List.of(W1));
        for (NodeId node : List.of(W1, W2)) {
            var applied = new LogId(1, byNode.get(node).index(GROUP));
            var tail = new TailSummary(node, EngineKind.RAFT, applied, List.of(), Members.NONE);
            byNode.get(node).tails().put(GROUP, tail);
        }

        assertEquals(W1, promotion().plan(1).sources().get(GROUP).replica());
    }

    @Test
    void aMajorityOfTheSiteNeedNotBeOneOfAGroup() {
        report(W1, 9, 0, W3);
        report(W2, 9, 0, W3);
        PromotionPlan plan = promotion().plan(1);

        assertEquals(Set.of(GroupId.FIRST), plan.sources().keySet());
        assertEquals(Set.of(GROUP), promotion().withoutMajority(plan));
    }

    @Test
    void aReplicaThatHasReceivedNothingIsNoSource() {
        report(W1, 9, 0, W1, W2.replica(7));
        report(W2, 9, 0, W1, W2.replica(7));

        assertEquals(Set.of(GroupId.FIRST), promotion().plan(1).sources().keySet());
    }

    @Test
    void aGroupOnAllMembersIsLostIfTheSiteHasReceivedNothingOfIt() {
        var route = new Route.InGroup(EngineKind.RAFT, MEMBERS);
        reportWithDirectory(route, 0, W1, W2);
        assertEquals(Set.of(GroupId.FIRST), promotion().plan(1).sources().keySet());
        assertEquals(KeyspaceLoss.Extent.LOST, extent(directoryWith(route)));

        reportWithDirectory(route, 5, W2);
        assertEquals(W2, promotion().plan(1).sources().get(GROUP).replica());
        assertEquals(KeyspaceLoss.Extent.LAG, extent(directoryWith(route)));
    }

    @Test
    void anEmptyGroupOnAllMembersGoesOnIfMostOfItsFoundersDo() {
        Members founders = Members.withoutAddresses(List.of(W1, W2, W3), List.of());
        var route = new Route.InGroup(EngineKind.RAFT, founders);
        reportWithDirectory(route, 0, W1, W2);

        assertEquals(0, promotion().plan(1).sources().get(GROUP).index());
        assertEquals(KeyspaceLoss.Extent.LAG, extent(directoryWith(route)));
    }

    @Test
    void belowVersion10AnEmptyGroupOnAllMembersIsOnlyNamedAsLost() {
        var cuts = new TreeMap<>(Map.of(GroupId.FIRST, cut(9), GROUP, cut(0)));
        var report =
                new NodeReport(
                        SITES, MEMBERS, cuts, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        byNode.putAll(Map.of(W1, report, W2, report));

        assertTrue(promotion().plan(1).sources().containsKey(GROUP));
        assertEquals(
                KeyspaceLoss.Extent.LOST,
                extent(directoryWith(new Route.InGroup(EngineKind.RAFT, MEMBERS))));
    }

    /** The founders were numbered by {@code keyspace recover}, or are fewer than the copies. */
    @Test
    void anEmptyPlacedGroupEitherGoesOnOrIsRecordedAsLost() {
        assertGoesOn(true, W1.replica(7), W2.replica(8), W3.replica(9));
        assertGoesOn(true, W1);
        assertGoesOn(false, W3, E1);
        assertGoesOn(false, W1.replica(7), W3.replica(8), E1.replica(9));
    }

    @Test
    void aGroupThatGoesOnFromItsFoundersIsNeverRecordedAsLost() {
        var route = Route.InGroup.placedOn(EngineKind.RAFT, 3, List.of(W1, W2, E1), List.of());
        Directory directory = directoryWith(route);
        reportWithDirectory(route, 0, W1, W2);
        // The founders have not opened the group.
        byNode.replaceAll((_, its) ->
                new NodeReport(
                        SITES,
                        MEMBERS,
                        new TreeMap<>(Map.of(GroupId.FIRST, cut(9))),
                        new TreeMap<>(),
                        its.placed(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        its.directory()));
        PromotionPlan plan = promotion().plan(1);
        List<KeyspaceLoss> losses =
                new LossEstimate(promotion(), plan, directory, new TreeMap<>()).losses();
        KeyspaceLocation location = directory.find(GROUP).orElseThrow();

        assertFalse(plan.sources().containsKey(GROUP));
        assertFalse(withLosses(plan, losses).rulesOutFounders(directory, location));
        var lost = List.of(KeyspaceLoss.of("orders", KeyspaceLoss.Extent.LOST));
        assertTrue(withLosses(plan, lost).rulesOutFounders(directory, location));
    }

    private static PromotionPlan withLosses(PromotionPlan plan, List<KeyspaceLoss> losses) {
        return new PromotionPlan(plan.site(), plan.members(), plan.sources(), losses);
    }

    private void assertGoesOn(boolean expected, NodeId... founders) {
        var route = Route.InGroup.placedOn(EngineKind.RAFT, 3, List.of(founders), List.of());
        reportWithDirectory(route, 0, W1, W2);
        PromotionPlan plan = promotion().plan(1);
        Directory promoted = PlacementRules.promoted(directoryWith(route), plan.members(), 1);

        assertEquals(expected, plan.sources().containsKey(GROUP));
        assertEquals(
                !expected,
                LostGroups.isLeftEmpty(
                        promoted.find(GROUP).orElseThrow(),
                        plan.sources().keySet(),
                        plan.members()));
    }

    /** Reports of cluster version 10, in which a group with this route ends at this index. */
    private void reportWithDirectory(Route route, long index, NodeId... nodes) {
        Directory directory = directoryWith(route);
        for (NodeId node : nodes) {
            var cuts = new TreeMap<>(Map.of(GroupId.FIRST, cut(9)));
            if (directory.find(GROUP).orElseThrow().replicaOn(node).isPresent())
                cuts.put(GROUP, cut(index));
            byNode.put(
                    node,
                    new NodeReport(
                            SITES,
                            MEMBERS,
                            cuts,
                            new TreeMap<>(),
                            directory.replicaSets(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            Optional.of(directory)));
        }
    }

    private static Directory directoryWith(Route route) {
        var keyspace =
                new Keyspace(
                        2,
                        "orders",
                        1,
                        Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE,
                        Usage.NONE,
                        Keyspace.Stage.LIVE);
        return Directory.EMPTY.with(keyspace, route);
    }

    private KeyspaceLoss.Extent extent(Directory directory) {
        var estimate =
                new LossEstimate(promotion(), promotion().plan(1), directory, new TreeMap<>());
        return estimate.losses().getLast().extent();
    }

    @Test
    void aPromotionWaitsForAMajorityOfTheSite() {
        report(W1, 9, 5, W1, W2, W3);
        assertFalse(promotion().isQuorum());

        report(W2, 9, 5, W1, W2, W3);
        assertTrue(promotion().isQuorum());
    }

    @Test
    void aRecoveryWaitsForEveryMemberThatIsNotLost() {
        report(W1, 9, 5, W1, W2, W3);
        report(W2, 9, 5, W1, W2, W3);

        assertFalse(new Reports("west", Optional.of(new TreeSet<>()), byNode).isQuorum());
        assertTrue(new Reports("west", Optional.of(new TreeSet<>(List.of(W3))), byNode).isQuorum());
    }

    @Test
    void aRecoveryKeepsAMemberWhoseSiteIsNotRecordedYet() {
        NodeId joined = new NodeId("w4");
        report(W1, 9, 5, W1);
        NodeReport its = byNode.get(W1);
        Members members = Members.withoutAddresses(List.of(W1), List.of(joined));
        byNode.put(
                W1,
                new NodeReport(
                        SITES,
                        members,
                        its.groups(),
                        its.revisions(),
                        its.placed(),
                        its.removed()));

        assertEquals(
                Set.of(W1, joined),
                new Reports("west", Optional.of(new TreeSet<>()), byNode).electorate());
    }

    @Test
    void aRecoveryNeedsForceToLoseAGroupThatAnotherSiteHolds() {
        report(W1, 9, 0, W3);
        report(W2, 9, 0, W3);
        var recovery = new Reports("west", Optional.of(new TreeSet<>(List.of(W3))), byNode);

        assertEquals(Set.of(GROUP), recovery.needingForce(recovery.plan(1)));
    }
}
