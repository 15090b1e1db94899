package io.quorate.replica.standby;

import static io.quorate.replica.standby.StandbyNode.E1;
import static io.quorate.replica.standby.StandbyNode.PLAN;
import static io.quorate.replica.standby.StandbyNode.TIMEOUT_NANOS;
import static io.quorate.replica.standby.StandbyNode.W1;
import static io.quorate.replica.standby.StandbyNode.W2;
import static io.quorate.replica.standby.StandbyNode.W3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.raft.RaftMessage;
import io.quorate.replica.api.ReplicaInput;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Rules of a promotion that few seeds of the simulator depend on. */
class StandbyDriverTest {

    private static final PromotionState.Ballot BALLOT = new PromotionState.Ballot(1, W1);

    @Test
    void aFrozenNodeNeitherTakesNorSendsMessagesOfItsGroups() {
        var node = new StandbyNode(W2, PromotionState.NONE);
        var message = new RaftMessage.TimeoutNow(1);
        node.receive(E1, message);
        assertEquals(List.of(new ReplicaInput.FromPeer(E1, message)), node.inputs);

        node.receive(W1, new StandbyMessage.Freeze(1, BALLOT));
        node.inputs.clear();
        node.sent.clear();
        node.receive(E1, message);
        node.receive(
                E1,
                new Relayed(
                        E1, List.of(new Relayed.Item(GroupId.FIRST, List.of(W2, W3), message))));
        node.driver.send(GroupId.FIRST, W1, message);

        assertEquals(List.of(), node.inputs);
        assertEquals(List.of(), List.copyOf(node.sent));
    }

    /** w1 has had its plan accepted by w2, and may have carried it out. Then it was lost. */
    @Test
    void aLaterCoordinatorCompletesThePlanThatMayBeChosen() {
        var voted =
                new StandbyNode(
                        W2, PromotionState.NONE.accept(new PromotionState.Vote(BALLOT, PLAN)));
        var coordinator = new StandbyNode(W3, PromotionState.NONE);
        var result = new CompletableFuture<PromotionRequest.Result>();
        coordinator.driver.promote(
                new PromotionRequest(
                        "west",
                        Optional.empty(),
                        false,
                        false,
                        false,
                        new PromotionRequest.Callback() {
                            @Override
                            public void done(PromotionRequest.Result outcome) {
                                result.complete(outcome);
                            }

                            @Override
                            public void failed(String why, boolean hasFrozen) {
                                fail(why);
                            }
                        }));

        while (!result.isDone()) {
            voted.tick();
            coordinator.tick();
            deliver(coordinator, voted);
            deliver(voted, coordinator);
        }

        assertEquals(PLAN, result.join().plan());
        assertTrue(coordinator.driver.fence().orElseThrow().startsWith("is fenced"));
    }

    @Test
    void aNodeThatKnowsOfItsRemovalSaysSoAndPromotesNothing() {
        var node = new StandbyNode(W1, PromotionState.NONE);
        node.isRemoved = true;
        var refusal = new CompletableFuture<String>();
        node.driver.promote(
                new PromotionRequest(
                        "west",
                        Optional.empty(),
                        false,
                        false,
                        false,
                        new PromotionRequest.Callback() {
                            @Override
                            public void done(PromotionRequest.Result outcome) {
                                fail(outcome.toString());
                            }

                            @Override
                            public void failed(String why, boolean hasFrozen) {
                                refusal.complete(why);
                            }
                        }));

        assertTrue(
                refusal.getNow("").startsWith("w1 was removed from the cluster"),
                refusal::toString);
        assertTrue(node.driver.status().fence().orElseThrow().startsWith("was removed"));
    }

    private static void deliver(StandbyNode from, StandbyNode to) {
        while (!from.sent.isEmpty()) {
            StandbyNode.Sent next = from.sent.remove();
            if (next.to().equals(to.id)) to.receive(from.id, next.message());
        }
    }

    @Test
    void aPromotedNodeGrantsLeasesOnlyInItsEpoch() {
        var node = new StandbyNode(W1, PromotionState.of(PLAN).cut());

        assertEquals(TIMEOUT_NANOS, grantNanos(node, W2, 1));
        assertEquals(0, grantNanos(node, E1, 0));
    }

    /** A node that has just started assumes that it has granted a lease. */
    @Test
    void aFrozenNodeReportsOnlyOnceItsLeasesHaveEnded() {
        var node = new StandbyNode(W2, PromotionState.NONE);
        while (node.sent.stream().noneMatch(its -> its.message() instanceof StandbyMessage.Reply)) {
            assertTrue(node.nowNanos() < 2 * TIMEOUT_NANOS, "the node never reports");
            node.receive(W1, new StandbyMessage.Freeze(1, BALLOT));
            node.tick();
        }
        assertTrue(node.nowNanos() >= TIMEOUT_NANOS, () -> "it reports at " + node.nowNanos());
    }

    private static long grantNanos(StandbyNode node, NodeId to, long itsEpoch) {
        node.sent.clear();
        node.receive(
                to,
                new StandbyMessage.Heartbeat(
                        new StandbyMessage.Stamp(7, 0),
                        Optional.empty(),
                        1,
                        itsEpoch,
                        StandbyMessage.Mode.ACTIVE,
                        new TreeMap<>()));
        var answer = assertInstanceOf(StandbyMessage.Heartbeat.class, node.sent.remove().message());
        return answer.echo().orElseThrow().grantNanos();
    }

    @Test
    void aPlanWhoseSourceIsLostCanBeFollowedByAnotherButNotOnAFencedNode() {
        var stuck = new StandbyNode(W2, PromotionState.of(StandbyNode.PLAN));
        var fenced = new StandbyNode(W3, PromotionState.of(StandbyNode.PLAN));
        for (StandbyNode node : List.of(stuck, fenced)) {
            for (long epoch : List.of(1L, 2L)) node.receive(W1, new StandbyMessage.Inspect(epoch));
        }

        assertEquals(2, ((StandbyMessage.Reply) stuck.sent.remove().message()).epoch());
        assertEquals(List.of(), List.copyOf(stuck.sent));
        assertEquals(List.of(), List.copyOf(fenced.sent));
    }

    @Test
    void aNodeWithAFullDiskFailsTheInspection() {
        var node = new StandbyNode(W2, PromotionState.NONE);
        node.hasSpace = false;
        node.receive(W1, new StandbyMessage.Inspect(1));
        assertEquals(List.of(), List.copyOf(node.sent));

        node.hasSpace = true;
        node.receive(W1, new StandbyMessage.Inspect(1));
        assertInstanceOf(StandbyMessage.Reply.class, node.sent.remove().message());
    }

    /** Lets periods pass in which e1 sends each standby a message. Returns who got one directly. */
    private static Set<NodeId> sendFor(
            int periods,
            StandbyNode leader,
            List<StandbyNode> standbys,
            Predicate<NodeId> isReached) {
        Set<NodeId> direct = new TreeSet<>();
        for (int i = 0; i < periods; i++) {
            for (StandbyNode standby : standbys) {
                standby.tick();
                deliver(standby, leader);
                leader.driver.send(GroupId.FIRST, standby.id, new RaftMessage.TimeoutNow(1));
            }
            leader.tick();
            for (StandbyNode.Sent sent : leader.sent) {
                if (sent.message() instanceof RaftMessage) direct.add(sent.to());
                for (StandbyNode standby : standbys) {
                    if (standby.id.equals(sent.to()) && isReached.test(standby.id))
                        standby.receive(E1, sent.message());
                }
            }
            leader.sent.clear();
        }
        return direct;
    }

    /** The test passes nothing from one standby to another, so the paths through w1 are broken. */
    @Test
    void aStalledLinkBreaksNoPathAndARelayThatPassesNothingOnDoes() {
        var leader = new StandbyNode(E1, PromotionState.NONE);
        List<StandbyNode> standbys =
                Stream.of(W1, W2, W3).map(id -> new StandbyNode(id, PromotionState.NONE)).toList();
        sendFor(2, leader, standbys, _ -> false);

        assertEquals(Set.of(), sendFor(40, leader, standbys, _ -> false));
        assertEquals(Set.of(W2, W3), sendFor(8, leader, standbys, _ -> true));
    }

    @Test
    void aNodeAcceptsNoPlanBelowItsPromise() {
        var node = new StandbyNode(W2, PromotionState.NONE);
        var later = new PromotionState.Ballot(2, W3);
        node.receive(W3, new StandbyMessage.Freeze(1, later));

        node.receive(W1, new StandbyMessage.Accept(new PromotionState.Vote(BALLOT, PLAN)));

        assertEquals(PromotionState.NONE.promise(later), node.stored);
    }

    @Test
    void aDamagedNodeNeitherReportsNorPromises() {
        var node = new StandbyNode(W2, PromotionState.NONE);
        node.isIntact = false;

        node.receive(W1, new StandbyMessage.Inspect(1));
        node.receive(W1, new StandbyMessage.Freeze(1, BALLOT));

        assertEquals(List.of(), List.copyOf(node.sent));
        assertEquals(PromotionState.NONE, node.stored);
    }

    @Test
    void aRecoveryDoesNotGiveUpAMemberThatStillAnswers() {
        var node = new StandbyNode(W1, PromotionState.NONE);
        var refusal = new CompletableFuture<String>();

        node.driver.promote(
                new PromotionRequest(
                        "west",
                        Optional.of(new TreeSet<>(List.of(E1, W2, W3))),
                        false,
                        false,
                        false,
                        new PromotionRequest.Callback() {
                            @Override
                            public void done(PromotionRequest.Result outcome) {
                                fail(outcome.toString());
                            }

                            @Override
                            public void failed(String why, boolean hasFrozen) {
                                refusal.complete(why);
                            }
                        }));

        assertEquals("e1 still answers: stop it, or do not name it as lost", refusal.getNow(""));
    }
}
