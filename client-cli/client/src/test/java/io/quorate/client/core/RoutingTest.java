package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

final class RoutingTest {

    private static final long CLUSTER = 1;
    private static final long ANOTHER = 2;

    private final Routing routing = new Routing(List.of("a:1"), new SplittableRandom(3));
    private final Endpoint configured = routing.configured().getFirst();
    private final Endpoint hinted =
            routing.learnLeader(new LeaderHint("n2", "127.0.0.1:1")).orElseThrow();

    /** A hint that means a listener of another cluster here is a mistake, and stays one. */
    @Test
    void aHintedEndpointCannotReplaceTheCluster() {
        routing.met(CLUSTER);
        routing.failed(configured);
        routing.noteOtherCluster(hinted, ANOTHER);
        assertEquals(CLUSTER, routing.clusterId());
    }

    /** As after a restore from a snapshot. */
    @Test
    void aConfiguredEndpointMayReplaceTheCluster() {
        routing.met(CLUSTER);
        routing.noteOtherCluster(hinted, ANOTHER);
        assertEquals(CLUSTER, routing.clusterId(), "the endpoint was not asked yet");
        routing.noteOtherCluster(configured, ANOTHER);
        assertEquals(ANOTHER, routing.clusterId());
    }

    @Test
    void aLeaderThatFailsIsAskedAfterTheOthers() {
        assertEquals(Optional.of(hinted), routing.next(CallKind.WRITE, 0));
        routing.failed(hinted);
        assertEquals(Optional.of(configured), routing.next(CallKind.WRITE, 0));
    }

    /** Behind a load balancer, they may be addresses that mean nothing here. */
    @Test
    void theMembersOwnAddressesAreAskedOnlyOnceAConfiguredEndpointIsSilent() {
        var routing = new Routing(List.of("a:1", "b:1"), new SplittableRandom(3));
        routing.learnMembers(Map.of("n1", "a:1", "n2", "b:1", "n3", "c:1"));
        assertEquals(Optional.empty(), routing.next(CallKind.WRITE, 0b11));
        assertFalse(routing.missesMember());
        routing.failed(routing.configured().getFirst());
        assertTrue(routing.missesMember());
        assertEquals("c:1", routing.next(CallKind.WRITE, 0b11).orElseThrow().address());
        assertEquals(Optional.empty(), routing.next(CallKind.LOCAL_READ, 0b11));
    }

    @Test
    void aMemberThatHasMovedTakesThePlaceOfItsSilentEndpoint() {
        var routing = new Routing(List.of("a:1"), new SplittableRandom(3));
        routing.learnMembers(Map.of("n1", "a:1", "n2", "b:1"));
        routing.failed(routing.configured().getFirst());
        routing.learnMembers(Map.of("n1", "a:2", "n2", "b:1"));
        assertFalse(routing.missesMember(), "it is known where each member is");
        assertEquals("a:2", routing.next(CallKind.LOCAL_READ, 0).orElseThrow().address());
        assertEquals("a:1", routing.next(CallKind.LOCAL_READ, 0b100).orElseThrow().address());
    }

    /** The addresses that one round of a call asks. */
    private List<String> round(CallKind kind) {
        List<String> asked = new ArrayList<>();
        long tried = 0;
        for (var next = routing.next(kind, tried);
                next.isPresent();
                next = routing.next(kind, tried)) {
            tried |= 1L << next.get().index();
            asked.add(next.get().address());
        }
        return asked;
    }

    @Test
    void aLeaderIsFoundHoweverManyCameBeforeIt() {
        for (int i = 0; i < 200; i++) {
            Endpoint leader = routing.learnLeader(new LeaderHint("n3", "pod:" + i)).orElseThrow();
            assertEquals("pod:" + i, round(CallKind.WRITE).getFirst());
            routing.failed(leader);
            routing.responded(hinted);
        }
        assertEquals(List.of("a:1", hinted.address()), round(CallKind.WRITE).subList(0, 2));
        assertEquals(Routing.ADDRESSES_MAX, round(CallKind.WRITE).size());
    }

    @Test
    void aClientWithTheMostEndpointsStillLearnsTheAddressOfANewLeader() {
        List<String> given =
                IntStream.range(0, Routing.ADDRESSES_MAX).mapToObj(i -> "old:" + i).toList();
        var full = new Routing(given, new SplittableRandom(3));
        assertEquals("new:1", full.endpointOf("new:1").orElseThrow().address());
    }

    @Test
    void theNewAddressesOfANameReplaceThoseThatItNoLongerHas() {
        for (int i = 0; i < 200; i++) {
            var current = List.of("steady:1", "pod:" + i, "pod:" + (i + 1));
            current.forEach(routing::alsoGiven);
            assertTrue(round(CallKind.LOCAL_READ).containsAll(current), current::toString);
        }
        assertEquals(1 + Routing.ADDRESSES_MAX / 2, round(CallKind.LOCAL_READ).size());
        assertEquals(Optional.of(hinted), routing.next(CallKind.WRITE, 0));
    }

    @Test
    void anAddressDoesNotInheritFromTheOneThatItReplaces() {
        routing.alsoGiven(hinted.address());
        routing.failed(hinted);
        for (int i = 2; i < Routing.ADDRESSES_MAX; i++) routing.endpointOf("pod:" + i);
        assertEquals(hinted.index(), routing.endpointOf("new:1").orElseThrow().index());
        routing.failed(hinted);
        routing.writeAnswered(hinted, 0, "n2");
        assertEquals(List.of("a:1", "new:1"), round(CallKind.WRITE).subList(0, 2));
        assertEquals(List.of("a:1"), round(CallKind.LOCAL_READ));
    }

    /** A site that a promotion has fenced answers, and names no leader. */
    @Test
    void otherMembersAreAskedOnceTheConfiguredOneStaysWithoutALeader() {
        var routing = new Routing(List.of("a:1"), new SplittableRandom(3));
        Endpoint fenced = routing.configured().getFirst();
        routing.learnMembers(Map.of("e1", "a:1", "w1", "w:1"));
        long tried = 1L << fenced.index();

        routing.refused(0, fenced, Outcome.NOT_DONE, Reason.NO_LEADER);
        routing.writeAnswered(fenced, 1, "e1");
        routing.refused(Routing.LEADERLESS_NANOS_MAX, fenced, Outcome.NOT_DONE, Reason.NO_LEADER);
        assertEquals(Optional.empty(), routing.next(CallKind.WRITE, tried));

        routing.refused(
                2 * Routing.LEADERLESS_NANOS_MAX, fenced, Outcome.NOT_DONE, Reason.NO_LEADER);
        assertEquals("w:1", routing.next(CallKind.WRITE, tried).orElseThrow().address());
    }
}
