package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Calls leave a member that cannot work, and later return to the nearest one. */
final class NearestMemberTest extends CallCases {

    private static final Input UNKNOWN =
            new Input.Refused(Outcome.UNKNOWN, Reason.TOO_FEW_REPLICAS, LeaderHint.NONE, 0, "");

    /** Makes a call that meets these inputs. Returns where it went first. */
    private static List<Effect> call(Routing routing, CallKind kind, long now, Input... inputs) {
        var call = new CallMachine(routing, kind, now + DEADLINE);
        List<Effect> first = call.step(now, STARTED);
        for (Input input : inputs) call.step(now, input);
        return first;
    }

    private List<Effect> write(long now, Input... inputs) {
        return call(routing, CallKind.WRITE, now, inputs);
    }

    private static Input by(String node) {
        return new Input.Answered(node);
    }

    @Test
    void afterAnUnknownOutcomeARingsCallsGoElsewhereAndReturnLater() {
        routing.markAsRing();
        assertEquals(TO_A, write(0, by("n1")));
        assertEquals(TO_A, write(MILLI, UNKNOWN));

        assertEquals(TO_B, write(MILLI, UNKNOWN));
        assertEquals(TO_C, write(MILLI, by("n3")));
        assertEquals(TO_C, write(Routing.AWAY_NANOS, by("n3")));
        assertEquals(TO_A, write(Routing.AWAY_NANOS + MILLI));
    }

    @Test
    void afterAnUnknownOutcomeAGroupsCallAsksAnotherMemberAndStaysWithTheLeader() {
        write(0, by("n1"));
        write(0, UNKNOWN);

        assertEquals(TO_B, write(0, notLeader("n3", "c:1"), by("n3")));
        assertEquals(TO_C, write(2 * Routing.AWAY_NANOS));
    }

    @Test
    void aMemberThatWasNotReadyIsAskedAfterTheOthersButStillServesLocalReads() {
        write(0, refused(Reason.NO_SPACE), refused(Reason.INVALID));

        assertEquals(TO_B, write(0));
        assertEquals(TO_A, call(routing, CallKind.LOCAL_READ, 0));
    }

    @Test
    void readsReturnToTheNearestMemberOnlyOnceItAnswersAgain() {
        call(routing, CallKind.LOCAL_READ, 0, REFUSED_CONNECTION, by("n2"));
        assertEquals(TO_B, call(routing, CallKind.LOCAL_READ, Routing.AWAY_NANOS, by("n2")));

        routing.responded(routing.configured().getFirst());

        assertEquals(TO_A, call(routing, CallKind.LOCAL_READ, 2 * Routing.AWAY_NANOS));
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCAL_READ", "LINEARIZABLE_READ", "WRITE"})
    void anAnswerThatWasUnderWayDoesNotUndoTheReturn(CallKind kind) {
        if (kind == CallKind.WRITE) routing.markAsRing();
        call(routing, kind, 0, REFUSED_CONNECTION, by("n2"));
        routing.responded(routing.configured().getFirst());
        var earlier = new CallMachine(routing, kind, Routing.AWAY_NANOS + DEADLINE);
        assertEquals(TO_B, earlier.step(Routing.AWAY_NANOS - MILLI, STARTED));

        assertEquals(TO_A, call(routing, kind, Routing.AWAY_NANOS));
        earlier.step(Routing.AWAY_NANOS + MILLI, by("n2"));

        assertEquals(TO_A, call(routing, kind, Routing.AWAY_NANOS + MILLI));
    }

    @Test
    void aReadDoesNotWaitForASilentMemberBehindABalancer() {
        var balanced = new Routing(List.of("balancer:1"), new SplittableRandom(3));
        balanced.learnMembers(Map.of("n1", "a:1", "n2", "b:1"));
        var read = new CallMachine(balanced, CallKind.LINEARIZABLE_READ, DEADLINE);
        read.step(0, STARTED);

        assertEquals(ABANDON, read.step(CallMachine.READ_PATIENCE_NANOS, SILENT));
    }

    @Test
    void aReadThatABalancerLeadsToTheSilentMemberAgainWaitsNoLongerThanAtFirst() {
        var balanced = new Routing(List.of("balancer:1"), new SplittableRandom(3));
        balanced.learnMembers(Map.of("n1", "a:1", "n2", "b:1"));
        var read = new CallMachine(balanced, CallKind.LOCAL_READ, 60_000 * MILLI);
        long sentNanos = 0;
        assertEquals(send(0, "balancer:1"), read.step(sentNanos, STARTED));

        for (int seconds : List.of(1, 1, 2, 4)) {
            long endNanos = sentNanos + seconds * 1_000L * MILLI;
            assertEquals(List.of(), read.step(endNanos - 1, SILENT));
            assertEquals(ABANDON, read.step(endNanos, SILENT));
            read.step(endNanos, new Input.Broken(Sent.MAYBE, "cancelled"));
            sentNanos = read.dueNanos();
            assertEquals(send(0, "balancer:1"), read.step(sentNanos, SILENT));
        }
    }

    @Test
    void aSlowReadKeepsItsTimeIfTheOnlyMemberIsBehindAForwardedPort() {
        var forwarded = new Routing(List.of("localhost:1"), new SplittableRandom(3));
        forwarded.learnMembers(Map.of("n1", "a:1"));
        var read = new CallMachine(forwarded, CallKind.LOCAL_READ, DEADLINE);
        read.step(0, STARTED);

        assertEquals(List.of(), read.step(CallMachine.READ_PATIENCE_NANOS, SILENT));
        assertEquals(DEADLINE, read.dueNanos());
    }

    @Test
    void forwardedWritesDoNotTryTheLeadersAddressAgain() {
        var balanced = new Routing(List.of("balancer:1"), new SplittableRandom(3));
        Input hint = notLeader("n1", "a:1");
        call(balanced, CallKind.LOCAL_READ, 0, by("n2"));
        call(balanced, CallKind.WRITE, 0, hint, REFUSED_CONNECTION);
        call(balanced, CallKind.WRITE, 0, hint, by("n1"));

        assertEquals(send(0, "balancer:1"), call(balanced, CallKind.WRITE, 0));
    }

    /** Makes a call that a member without a replica redirects. Returns where it went next. */
    private List<Effect> redirected(CallKind kind, Input end) {
        var call = new CallMachine(routing, kind, DEADLINE);
        call.step(0, STARTED);
        routing.learnNearestReplica("d:1");
        List<Effect> next = call.step(0, notLeader("n3", "c:1"));
        call.step(0, end);
        return next;
    }

    @Test
    void localReadsOfAPlacedGroupGoToItsNearestReplicaAndWritesToItsLeader() {
        assertEquals(send(3, "d:1"), redirected(CallKind.LOCAL_READ, by("n4")));
        assertEquals(TO_C, redirected(CallKind.WRITE, by("n3")));

        assertEquals(send(3, "d:1"), call(routing, CallKind.LOCAL_READ, 0, by("n4")));
        assertEquals(TO_C, write(0, by("n3")));
        assertEquals(TO_A, call(routing, CallKind.LOCAL_READ, Routing.AWAY_NANOS));
    }

    @Test
    void aNearestReplicaThatIsOutOfReachGivesWayToTheLeader() {
        redirected(CallKind.LOCAL_READ, REFUSED_CONNECTION);

        assertEquals(TO_C, redirected(CallKind.LOCAL_READ, by("n3")));
        assertEquals(TO_C, call(routing, CallKind.LOCAL_READ, 0));
    }
}
