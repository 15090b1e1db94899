package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.SplittableRandom;

/** What a pipeline keeps of the operations that it was asked for. */
final class PendingOperationsTest {

    private final Routing routing = new Routing(List.of("a:1"), new SplittableRandom(1));
    private final PipelineMachine<Object> machine =
            new PipelineMachine<>(routing, CallKind.LINEARIZABLE_READ);

    private WeakReference<Object> submittedAndExpired() {
        var operation = new Object();
        var piped = new Piped<>(operation, CallKind.WRITE, 10, 0, 1);
        machine.step(0, new PipelineInput.Submitted<>(piped));
        assertEquals(1, machine.step(1, new PipelineInput.Expired<>(piped)).size());
        return new WeakReference<>(operation);
    }

    @Test
    @Timeout(60)
    void whatExpiresBehindACallThatWaitsLongIsForgotten() {
        var patient = new Piped<Object>("patient", CallKind.WRITE, 10, 0, Long.MAX_VALUE);
        machine.step(0, new PipelineInput.Submitted<>(patient));
        WeakReference<Object> expired = submittedAndExpired();
        while (expired.get() != null) System.gc();
        assertEquals(
                List.of(new PipelineEffect.Send<>(List.of("patient"))),
                machine.step(2, new PipelineInput.Writable<>()));
    }
}
