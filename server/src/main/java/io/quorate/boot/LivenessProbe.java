package io.quorate.boot;

import io.quorate.adapter.http.HealthProbe;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The liveness probe, {@code /livez}. The process counts as alive if the loop responds to a read,
 * with any result. A node that is overloaded, is stopping or has its state replaced refuses reads,
 * and recovers by itself. A restart would only undo its progress.
 */
final class LivenessProbe implements HealthProbe {

    private final ReplicaMailbox mailbox;

    LivenessProbe(ReplicaMailbox mailbox) {
        this.mailbox = mailbox;
    }

    @Override
    public CompletionStage<Result> check() {
        var result = new CompletableFuture<Result>();
        mailbox.post(
                new ReplicaInput.Read(
                        ReplicaInput.ReadLevel.EVENTUAL,
                        new ReadCallback() {
                            @Override
                            public void serve(KeyValueMachine state, ReplicaPosition position) {
                                result.complete(new Result.Yes());
                            }

                            @Override
                            public void failed(Failure refusal) {
                                result.complete(new Result.Yes());
                            }
                        }));
        return result;
    }
}
