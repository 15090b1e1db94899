package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.adapter.http.HealthProbe;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.Consumer;

class LivenessProbeTest {

    private static ReplicaMailbox node(Consumer<ReplicaInput.Read> reads) {
        return new ReplicaMailbox() {
            @Override
            public void post(ReplicaInput arrival) {
                reads.accept((ReplicaInput.Read) arrival);
            }

            @Override
            public ReplicaStatus status() {
                throw new AssertionError("nobody asks");
            }
        };
    }

    /** A restart would undo its repair, and the next probe would fail again. */
    @Test
    void aNodeThatRefusesToReadIsLeftRunning() {
        List<Failure> refusals =
                List.of(
                        new Failure.StateCorrupt(),
                        new Failure.NoState(),
                        new Failure.Overloaded("mailbox"),
                        new Failure.ShuttingDown());
        for (Failure refusal : refusals) {
            var probe = HealthProbes.liveness(node(read -> read.callback().failed(refusal)));
            var response = probe.toCompletableFuture().join();
            assertEquals(new HealthProbe.Result.Yes(), response, refusal::toString);
        }
    }

    @Test
    void aStuckLoopDoesNotRespond() {
        assertFalse(HealthProbes.liveness(node(_ -> {})).toCompletableFuture().isDone());
    }
}
