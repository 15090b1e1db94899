package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The client's limits, of which client-reference.md states most. Other tests use them by name. */
final class DocumentedLimitsTest extends CallCases {

    @Test
    void theConstantsAreThoseOfTheReference() {
        assertEquals(1_024, Numbering.UNANSWERED_MAX);
        assertEquals(1_024, PipelineMachine.BATCH_OPERATIONS_MAX);
        assertEquals(512 << 10, PipelineMachine.BATCH_BYTES_MAX);
        assertEquals(4, PipelineMachine.BATCHES_UNANSWERED_MAX);
        assertEquals(64, Routing.ADDRESSES_MAX);
        assertEquals(SECONDS.toNanos(10), Routing.AWAY_NANOS);
        assertEquals(MILLISECONDS.toNanos(50), Routing.PAUSE_MAX_NANOS);
        assertEquals(MILLISECONDS.toNanos(200), Routing.PAUSE_CROWDED_MAX_NANOS);
    }

    @Test
    void aRefusedWriteIsNotRepeatedInTheLastTenthOfItsTimeOrHalfASecond() {
        for (long[] millis : new long[][] {{1_000, 900}, {60_000, 59_500}}) {
            var put = new CallMachine(routing, CallKind.WRITE, millis[0] * MILLI);
            put.step(0, STARTED);
            long last = millis[1] * MILLI;
            List<Effect> before = put.step(last - 1, refused(Reason.NO_LEADER));
            assertEquals(Effect.Send.class, before.getFirst().getClass());
            assertFails(
                    Outcome.NOT_DONE, Reason.NO_LEADER, put.step(last, refused(Reason.NO_LEADER)));
            var batched = new Piped<>("put", CallKind.WRITE, 1, 0, millis[0] * MILLI);
            batched.markRejected();
            assertEquals(
                    List.of(false, true),
                    List.of(batched.isTooLate(last - 1), batched.isTooLate(last)));
        }
    }

    @Test
    void aReadLeavesSilentMembersAfterOneTwoAndFourSeconds() {
        var get = new CallMachine(routing, CallKind.LINEARIZABLE_READ, 60_000 * MILLI);
        get.step(0, STARTED);
        get.step(0, refused(Reason.NO_LEADER));
        long now = 0;
        for (int seconds : List.of(1, 2, 4)) {
            now += SECONDS.toNanos(seconds);
            assertEquals(List.of(), get.step(now - 1, SILENT));
            assertEquals(ABANDON, get.step(now, SILENT));
            if (get.step(now, RESET).getFirst() instanceof Effect.Wait)
                get.step(now, new Input.LeaderFound());
        }
    }

    @Test
    void aBatchedReadLeavesSilentMembersAfterOneTwoAndFourSeconds() {
        var stream = new PipelineMachine<String>(routing, CallKind.LINEARIZABLE_READ);
        var get = new Piped<>("get", CallKind.LINEARIZABLE_READ, 1, 0, 60_000 * MILLI);
        stream.step(0, new PipelineInput.Submitted<>(get));
        long now = 0;
        for (int seconds : List.of(1, 2, 4)) {
            stream.step(now, new PipelineInput.Writable<>());
            now += SECONDS.toNanos(seconds);
            assertEquals(now, stream.dueNanos());
            assertEquals(
                    List.of(new PipelineEffect.Abandon<String>()),
                    stream.step(now, new PipelineInput.Elapsed<>()));
            stream.step(now, new PipelineInput.Broken<>("given up"));
        }
    }

    @Test
    void refusalsOfUsersAreNotRetryable() {
        for (Reason reason :
                List.of(
                        Reason.UNAUTHENTICATED,
                        Reason.PERMISSION_DENIED,
                        Reason.USERS_OFF,
                        Reason.ACCOUNT_NOT_FOUND,
                        Reason.ACCOUNT_EXISTS)) assertFalse(reason.mayPass(), reason::name);
    }
}
