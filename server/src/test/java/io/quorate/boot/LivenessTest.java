package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorate.adapter.http.Probe;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReplicaStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.Consumer;

class LivenessTest {

    private static Arrivals node(Consumer<Arrival.Read> reads) {
        return new Arrivals() {
            @Override
            public void post(Arrival arrival) {
                reads.accept((Arrival.Read) arrival);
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
                        new Failure.StateUnsound(),
                        new Failure.NoState(),
                        new Failure.Overloaded("mailbox"),
                        new Failure.ShuttingDown());
        for (Failure refusal : refusals) {
            var probe = new Liveness(node(read -> read.answer().failed(refusal)));
            var answer = probe.ask().toCompletableFuture().join();
            assertEquals(new Probe.Answer.Yes(), answer, refusal::toString);
        }
    }

    @Test
    void aLoopThatDoesNotTurnDoesNotAnswer() {
        assertFalse(new Liveness(node(_ -> {})).ask().toCompletableFuture().isDone());
    }
}
