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
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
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
        Members members = Members.withoutAddresses(List.of(E1), List.of(W1, W2, W3));
        byNode.put(
                node,
                new NodeReport(
                        SITES,
                        members,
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
    void aGroupOnAllMembersIsNamedAsLostIfTheSiteHasReceivedNothingOfIt() {
        assertEquals(KeyspaceLoss.Extent.LOST, lossOfGroupOnAllMembers(0));
        assertEquals(KeyspaceLoss.Extent.LAG, lossOfGroupOnAllMembers(5));
    }

    private KeyspaceLoss.Extent lossOfGroupOnAllMembers(long index) {
        Members members = Members.withoutAddresses(List.of(E1), List.of(W1, W2, W3));
        var cuts = new TreeMap<>(Map.of(GroupId.FIRST, cut(9), GROUP, cut(index)));
        var report =
                new NodeReport(
                        SITES, members, cuts, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        byNode.putAll(Map.of(W1, report, W2, report));
        var keyspace =
                new Keyspace(
                        2,
                        "orders",
                        1,
                        Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE,
                        Usage.NONE,
                        Keyspace.Stage.LIVE);
        Directory directory =
                Directory.EMPTY.with(keyspace, new Route.InGroup(EngineKind.RAFT, members));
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
