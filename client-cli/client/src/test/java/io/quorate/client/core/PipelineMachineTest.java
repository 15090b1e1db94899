package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The rules of a pipeline: inputs, and whole lists of effects. */
class PipelineMachineTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;
    private static final PipelineEffect<String> FINISH = new PipelineEffect.Finish<>();
    private static final PipelineEffect<String> ABANDON = new PipelineEffect.Abandon<>();

    private final Routing routing =
            new Routing(List.of("a:1", "b:1", "c:1"), new SplittableRandom(1));
    private final Endpoint a = routing.endpointOf("a:1").orElseThrow();
    private final Endpoint b = routing.endpointOf("b:1").orElseThrow();
    private final PipelineMachine<String> machine =
            new PipelineMachine<>(routing, CallKind.LINEARIZABLE_READ);
    private final Map<String, Piped<String>> all = new HashMap<>();
    private long now;

    private List<PipelineEffect<String>> step(PipelineInput<String> input) {
        return machine.step(now, input);
    }

    private List<PipelineEffect<String>> submit(CallKind kind, String... names) {
        List<PipelineEffect<String>> effects = new ArrayList<>();
        for (String name : names) {
            var piped = new Piped<>(name, kind, 100, now, now + 10 * SECOND);
            all.put(name, piped);
            effects.addAll(step(new PipelineInput.Submitted<>(piped)));
        }
        return effects;
    }

    private List<PipelineEffect<String>> write(String... names) {
        return submit(CallKind.WRITE, names);
    }

    private List<PipelineEffect<String>> once(String... names) {
        return submit(CallKind.WRITE_ONCE, names);
    }

    private List<PipelineEffect<String>> read(String... names) {
        return submit(CallKind.LINEARIZABLE_READ, names);
    }

    private List<PipelineEffect<String>> writable() {
        return step(new PipelineInput.Writable<>());
    }

    private List<PipelineEffect<String>> answered() {
        return step(new PipelineInput.Answered<>("n1"));
    }

    private List<PipelineEffect<String>> broken() {
        return step(new PipelineInput.Broken<>("reset"));
    }

    private List<PipelineEffect<String>> elapsed() {
        return step(new PipelineInput.Elapsed<>());
    }

    private List<PipelineEffect<String>> expired(String name) {
        return step(new PipelineInput.Expired<>(all.get(name)));
    }

    private static Input.Refused refusal(Outcome outcome, Reason reason, String leader) {
        var hint = leader.isEmpty() ? LeaderHint.NONE : new LeaderHint("n", leader);
        return new Input.Refused(outcome, reason, hint, 20 * MILLI, "no");
    }

    private List<PipelineEffect<String>> refused(Outcome outcome, Reason reason) {
        return step(new PipelineInput.Refused<>(refusal(outcome, reason, "")));
    }

    private List<PipelineEffect<String>> ended(Reason reason, String leader) {
        return step(new PipelineInput.Ended<>(refusal(Outcome.NOT_DONE, reason, leader)));
    }

    private static PipelineEffect<String> open(Endpoint to) {
        return new PipelineEffect.Open<>(to);
    }

    private static PipelineEffect<String> send(String... names) {
        return new PipelineEffect.Send<>(List.of(names));
    }

    private static PipelineEffect<String> succeed(String name) {
        return new PipelineEffect.Succeed<>(name);
    }

    private static String failure(PipelineEffect<String> effect) {
        var fail = assertInstanceOf(PipelineEffect.Fail.class, effect);
        return fail.operation() + " " + fail.failure().outcome() + " " + fail.failure().reason();
    }

    private static List<String> failures(List<PipelineEffect<String>> effects) {
        return effects.stream().map(PipelineMachineTest::failure).toList();
    }

    @Test
    void whatWaitsWhenTheStreamTakesABatchLeavesAsOne() {
        assertEquals(List.of(open(a)), write("1", "2", "3"));
        assertEquals(List.of(send("1", "2", "3")), writable());
        assertEquals(List.of(), writable());
        write("4");
        assertEquals(List.of(succeed("1")), answered());
        write("5");
        assertEquals(List.of(send("4", "5")), writable());
        for (String name : List.of("2", "3", "4", "5")) {
            assertEquals(List.of(succeed(name)), answered());
        }
    }

    @Test
    void aBatchIsBounded() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < PipelineMachine.BATCH_OPERATIONS_MAX + 1; i++) names.add("w" + i);
        write(names.toArray(String[]::new));
        String last = names.removeLast();
        assertEquals(List.of(new PipelineEffect.Send<>(names)), writable());
        assertEquals(List.of(send(last)), writable());
    }

    @Test
    void aBatchIsBoundedInBytesButHoldsAtLeastOneOperation() {
        int large = PipelineMachine.BATCH_BYTES_MAX + 1;
        for (String name : List.of("x", "y")) {
            var piped = new Piped<>(name, CallKind.WRITE, large, now, now + SECOND);
            step(new PipelineInput.Submitted<>(piped));
        }
        assertEquals(List.of(send("x")), writable());
        assertEquals(List.of(send("y")), writable());
    }

    @Test
    void soManyBatchesAreUnansweredAndNoMore() {
        for (int i = 0; i < PipelineMachine.BATCHES_UNANSWERED_MAX; i++) {
            write("w" + i);
            assertEquals(List.of(send("w" + i)), writable());
        }
        write("more");
        assertEquals(List.of(), writable());
        answered();
        assertEquals(List.of(send("more")), writable());
    }

    @Test
    void aBrokenStreamLeavesPlainWritesUnknownAndSendsTheRestAgainInOrder() {
        write("w1");
        read("r1");
        once("o1");
        write("w2");
        writable();
        write("w3");
        answered();
        var effects = broken();
        assertEquals(List.of("w2 UNKNOWN CONNECTION_LOST"), failures(effects.subList(0, 1)));
        assertEquals(List.of(open(b)), effects.subList(1, effects.size()));
        assertEquals(List.of(send("r1", "o1", "w3")), writable());
    }

    /** Leaves a stream to a, which forwards it to the leader n at b. */
    private void forward(String... names) {
        write(names);
        assertEquals(List.of(open(b)), ended(Reason.NOT_LEADER, "b:1"));
        broken();
        broken();
        now = machine.dueNanos();
        assertEquals(List.of(open(a)), elapsed());
        assertEquals(List.of(open(a)), ended(Reason.NOT_LEADER, "b:1"));
        assertEquals(List.of(send(names)), writable());
    }

    private List<PipelineEffect<String>> answeredBy(String node) {
        return step(new PipelineInput.Answered<>(node));
    }

    private static PipelineEffect<String> probe(String node, Endpoint at) {
        return new PipelineEffect.ProbeLeader<>(new LeaderHint(node, at.address()), at);
    }

    @Test
    void aForwardedStreamGoesOnWhileItProbesTheLeader() {
        forward("1", "2", "3", "4");
        assertEquals(List.of(succeed("1")), answeredBy("n"));
        now += SECOND;
        assertEquals(List.of(probe("n", b), succeed("2")), answeredBy("n"));
        assertEquals(List.of(succeed("3")), answeredBy("n"));
        write("5");
        assertEquals(List.of(send("5")), writable());
        now += SECOND;
        assertEquals(List.of(probe("n", b), succeed("4")), answeredBy("n"));
    }

    @Test
    void aForwardedStreamProbesANewLeaderUnlessItIsThereAlready() {
        forward("1", "2", "3");
        routing.learnMembers(Map.of("here", "a:1", "next", "c:1"));
        now += SECOND;
        Endpoint c = routing.endpointOf("c:1").orElseThrow();
        assertEquals(List.of(probe("next", c), succeed("1")), answeredBy("next"));
        now += SECOND;
        assertEquals(List.of(succeed("2")), answeredBy("here"));
        now += 2 * SECOND;
        assertEquals(List.of(succeed("3")), answeredBy("unknown"));
    }

    @Test
    void probesOfAnUnreachableLeaderBackOff() {
        forward("0");
        List<Integer> probed = new ArrayList<>();
        for (int second = 1; second <= 100; second++) {
            now += SECOND;
            if (answeredBy("n").contains(probe("n", b))) probed.add(second);
            write("w" + second);
            writable();
        }
        assertEquals(List.of(1, 2, 4, 8, 16, 32, 62, 92), probed);
    }

    @Test
    void theMemberThatAnswersAReadIsNotProbedAsTheLeader() {
        forward("1");
        answeredBy("n");
        routing.learnMembers(Map.of("follower", "c:1"));
        read("2");
        writable();
        now += SECOND;
        assertEquals(List.of(succeed("2")), answeredBy("follower"));
    }

    @Test
    void aFollowerAtTheLeadersAddressForwards() {
        write("1");
        assertEquals(List.of(open(b)), ended(Reason.NOT_LEADER, "b:1"));
        assertEquals(List.of(open(b)), ended(Reason.NOT_LEADER, "b:1"));
        assertTrue(routing.isHandedOn(now));
    }

    @Test
    void aForwardedStreamMovesToAConnectedLeaderAfterItsLastResult() {
        forward("1", "2");
        now += SECOND;
        answeredBy("n");
        step(new PipelineInput.LeaderConnected<>(new LeaderHint("n", "b:1")));
        write("3");
        assertEquals(List.of(), writable(), "nothing may overtake what is under way");
        assertEquals(List.of(succeed("2")), answeredBy("n"));
        assertEquals(List.of(ABANDON), writable());
        assertEquals(List.of(open(b)), broken());
        assertEquals(List.of(send("3")), writable());
        now += SECOND;
        assertEquals(List.of(succeed("3")), answeredBy("n"));
    }

    @Test
    void whatWasNeverSentIsNotLost() {
        write("w1");
        assertEquals(List.of(open(b)), broken());
        assertEquals(List.of(send("w1")), writable());
        assertEquals(List.of(succeed("w1")), answered());
    }

    @Test
    void theLeaderThatEndsAStreamNamesIsAskedAtOnce() {
        write("w1", "w2");
        writable();
        assertEquals(List.of(FINISH), refused(Outcome.NOT_DONE, Reason.NOT_LEADER));
        write("w3");
        assertEquals(List.of(), writable(), "nothing may overtake what was turned away");
        assertEquals(List.of(open(b)), ended(Reason.NOT_LEADER, "b:1"));
        assertEquals(List.of(send("w1", "w2", "w3")), writable());
    }

    @Test
    void anOverloadedServerIsAskedAgainAfterAPause() {
        write("w1", "w2");
        writable();
        answered();
        refused(Outcome.NOT_DONE, Reason.OVERLOADED);
        assertEquals(List.of(new PipelineEffect.Wait<String>()), ended(Reason.OVERLOADED, ""));
        assertTrue(machine.dueNanos() >= now + 20 * MILLI);
        now = machine.dueNanos();
        assertEquals(List.of(open(a)), elapsed());
        assertEquals(List.of(send("w2")), writable());
    }

    /** As servers of release 0.1.0 do when the state has no room for a lease. */
    @Test
    void aStreamThatEndsWithoutAReasonIsRetriedAfterAPause() {
        write("w1");
        writable();
        assertEquals(List.of(FINISH), refused(Outcome.NOT_DONE, Reason.OVERLOADED));
        write("w2");
        assertEquals(List.of(new PipelineEffect.Wait<String>()), broken());
        now = machine.dueNanos();
        assertEquals(List.of(open(a)), elapsed());
        assertEquals(List.of(send("w1", "w2")), writable());
    }

    @Test
    void aWriteIsNotSentAgainBehindALaterOneThatIsDone() {
        write("w1", "w2");
        writable();
        refused(Outcome.NOT_DONE, Reason.OVERLOADED);
        var effects = answered();
        assertEquals(List.of("w1 NOT_DONE OVERLOADED"), failures(effects.subList(0, 1)));
        assertEquals(List.of(succeed("w2")), effects.subList(1, effects.size()));
    }

    @Test
    void aStreamThatIsNotEndedAfterARefusalIsGivenUp() {
        write("w1");
        writable();
        refused(Outcome.NOT_DONE, Reason.OVERLOADED);
        now = machine.dueNanos();
        assertEquals(CallMachine.READ_PATIENCE_NANOS, now);
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(open(b)), broken());
    }

    @Test
    void aLeaderThatIsFoundEndsThePause() {
        write("w1");
        writable();
        ended(Reason.OVERLOADED, "");
        assertEquals(List.of(open(a)), step(new PipelineInput.LeaderFound<>()));
    }

    @Test
    void whatIsRefusedForGoodFailsAlone() {
        write("w1", "w2", "w3");
        writable();
        assertEquals(
                List.of("w1 NOT_DONE TOO_LARGE"),
                failures(refused(Outcome.NOT_DONE, Reason.TOO_LARGE)));
        assertEquals(
                List.of("w2 UNKNOWN OUTCOME_UNKNOWN"),
                failures(refused(Outcome.UNKNOWN, Reason.OUTCOME_UNKNOWN)));
        assertEquals(List.of(succeed("w3")), answered());
    }

    @Test
    void aNumberedWriteThatIsUnknownIsSentAgainAndARefusalOfItLeavesItUnknown() {
        once("o1");
        writable();
        assertEquals(List.of(FINISH), refused(Outcome.UNKNOWN, Reason.OUTCOME_UNKNOWN));
        assertEquals(List.of(open(b)), ended(Reason.OUTCOME_UNKNOWN, ""));
        assertEquals(List.of(send("o1")), writable());
        assertEquals(
                List.of("o1 UNKNOWN CLIENT_UNKNOWN"),
                failures(refused(Outcome.NOT_DONE, Reason.CLIENT_UNKNOWN)));
    }

    @Test
    void aStreamThatIsRefusedForGoodFailsAllThatWaits() {
        write("w1");
        writable();
        write("w2");
        assertEquals(
                List.of("w1 NOT_DONE UNSUPPORTED", "w2 NOT_DONE UNSUPPORTED"),
                failures(ended(Reason.UNSUPPORTED, "")));
        assertEquals(List.of(open(b)), write("w3"), "another member may know of streams");
    }

    @Test
    void anOperationWhoseTimeIsOverKeepsItsPlaceOnTheStream() {
        write("w1");
        read("r1");
        write("w2");
        writable();
        assertEquals(
                List.of("w1 UNKNOWN DEADLINE_PASSED"),
                failures(step(new PipelineInput.Expired<>(all.get("w1")))));
        assertEquals(
                List.of("r1 NOT_DONE DEADLINE_PASSED"),
                failures(step(new PipelineInput.Expired<>(all.get("r1")))));
        assertEquals(List.of(), answered());
        assertEquals(List.of(), answered());
        assertEquals(List.of(succeed("w2")), answered());
    }

    @Test
    void whatWaitsIsGivenUpWithoutATrace() {
        write("w1", "w2");
        assertEquals(
                List.of("w1 NOT_DONE CANCELLED"),
                failures(step(new PipelineInput.GivenUp<>(all.get("w1")))));
        assertEquals(List.of(send("w2")), writable());
    }

    @Test
    void aSilentStreamIsGivenUpWhenNobodyWaitsForAPlainWriteOnIt() {
        write("w1", "w2");
        read("r1");
        writable();
        now += 2 * SECOND;
        assertEquals(List.of("w1 UNKNOWN DEADLINE_PASSED"), failures(expired("w1")));
        assertEquals(Long.MAX_VALUE, machine.dueNanos(), "w2 may still be answered");
        assertEquals(List.of("w2 UNKNOWN DEADLINE_PASSED"), failures(expired("w2")));
        assertTrue(machine.dueNanos() <= now);
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(open(b)), broken());
        assertEquals(List.of(send("r1")), writable());
    }

    @Test
    void theShortTimeOfOneCallerLeavesTheWritesOfOthersOnTheStream() {
        write("short", "long");
        writable();
        now += 2 * SECOND;
        assertEquals(List.of("short UNKNOWN DEADLINE_PASSED"), failures(expired("short")));
        assertTrue(machine.isStuck(), "others had better take another stream");
        assertEquals(List.of(), answered());
        assertFalse(machine.isStuck());
        assertEquals(List.of(succeed("long")), answered());
    }

    @Test
    void aPipelineWithoutAStreamIsNotStuck() {
        write("w1");
        writable();
        now += 2 * SECOND;
        expired("w1");
        elapsed();
        assertEquals(List.of(), broken());
        assertFalse(machine.isStuck());
    }

    @Test
    void readsAreAskedElsewhereWhenAStreamIsSilent() {
        read("r1");
        writable();
        now = machine.dueNanos();
        assertEquals(CallMachine.READ_PATIENCE_NANOS, now);
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(open(b)), broken());
        assertEquals(List.of(send("r1")), writable());
    }

    @Test
    void aStreamOnWhichAPlainWriteIsUnansweredIsNotGivenUpForItsSilence() {
        read("r1");
        write("w1");
        writable();
        assertEquals(Long.MAX_VALUE, machine.dueNanos());
    }

    @Test
    void anEndpointThatDoesNotConnectIsPassedOver() {
        read("r1");
        now = machine.dueNanos();
        assertEquals(CallMachine.CONNECT_PATIENCE_NANOS, now);
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(open(b)), broken());
    }

    /** As a leader whose machine has vanished, while the other members elect another leader. */
    @Test
    void anEndpointThatDoesNotConnectEndsTheRoundAndNotThePipeline() {
        routing.failed(a);
        assertEquals(List.of(open(b)), write("w1"));
        ended(Reason.NO_LEADER, "");
        assertEquals(List.of(open(a)), ended(Reason.NO_LEADER, ""));
        now = machine.dueNanos();
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(new PipelineEffect.Wait<String>()), broken());
        now = machine.dueNanos();
        assertEquals(List.of(open(b)), elapsed());
    }

    @Test
    void aPlainWriteIsNotSentAgainInItsLastMoments() {
        write("w1");
        writable();
        refused(Outcome.NOT_DONE, Reason.OVERLOADED);
        ended(Reason.OVERLOADED, "");
        now = all.get("w1").deadlineNanos() - 1;
        elapsed();
        assertEquals(List.of("w1 NOT_DONE OVERLOADED"), failures(writable()));
    }

    @Test
    void onlyAnOperationThatMetNoMemberFailsAsUnreachable() {
        write("w1");
        writable();
        assertEquals(List.of(open(b)), ended(Reason.NO_LEADER, ""));
        now += MILLI;
        write("w2");
        broken();
        assertEquals(List.of("w1 NOT_DONE CONNECTION_LOST"), failures(expired("w1")));
        assertEquals(List.of("w2 NOT_DONE UNREACHABLE"), failures(expired("w2")));
    }

    /** As when the process stood still. */
    @Test
    void whatWaitsBeyondItsDeadlineIsNotSent() {
        write("w1");
        now = all.get("w1").deadlineNanos();
        assertEquals(List.of("w1 NOT_DONE DEADLINE_PASSED"), failures(writable()));
    }

    @Test
    void closingReportsTheOutcomeOfEachOperation() {
        read("r1");
        write("w1");
        writable();
        write("w2");
        var effects = step(new PipelineInput.Closed<>());
        assertEquals(
                List.of("r1 NOT_DONE CANCELLED", "w1 UNKNOWN CANCELLED", "w2 NOT_DONE CANCELLED"),
                failures(effects.subList(0, 3)));
        assertEquals(ABANDON, effects.getLast());
        assertEquals(List.of(), broken());
        assertEquals(List.of("w3 NOT_DONE CANCELLED"), failures(write("w3")));
    }

    @Test
    void anUnexpectedResultEndsTheStream() {
        write("w1");
        writable();
        answered();
        assertEquals(List.of(ABANDON), answered());
    }

    /** A router may have forgotten the connection of a stream that nobody has used for long. */
    @Test
    void aStreamThatNobodyUsesIsClosedAndTheNextWriteOpensAnother() {
        write("w1");
        writable();
        answered();
        now = machine.dueNanos();
        assertEquals(List.of(ABANDON), elapsed());
        assertEquals(List.of(), write("w2"));
        assertEquals(List.of(open(a)), broken());
        assertEquals(List.of(send("w2")), writable());
    }
}
