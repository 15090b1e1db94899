package io.quorate.boot;

import io.quorate.adapter.http.Probe;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The liveness probe, {@code /livez}. The process counts as alive if the loop responds to a read, with any
 * result. A node that is overloaded, is stopping or has its state replaced refuses reads, and
 * recovers by itself. A restart would only undo its progress.
 */
final class Liveness implements Probe {

    private final Arrivals arrivals;

    Liveness(Arrivals arrivals) {
        this.arrivals = arrivals;
    }

    @Override
    public CompletionStage<Answer> ask() {
        var answer = new CompletableFuture<Answer>();
        arrivals.post(
                new Arrival.Read(
                        Arrival.Level.EVENTUAL,
                        new ReadAnswer() {
                            @Override
                            public void serve(KeyValueMachine state, Standing standing) {
                                answer.complete(new Answer.Yes());
                            }

                            @Override
                            public void failed(Failure refusal) {
                                answer.complete(new Answer.Yes());
                            }
                        }));
        return answer;
    }
}
