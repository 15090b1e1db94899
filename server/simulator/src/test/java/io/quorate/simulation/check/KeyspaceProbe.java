package io.quorate.simulation.check;

import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.simulation.client.CallAttempt;
import io.quorate.simulation.client.ClientRequest;
import io.quorate.simulation.client.WireFailures;
import io.quorate.simulation.model.StateModel;

/**
 * A read of all keyspaces of a node.
 *
 * @param history whose keyspaces it must show
 */
public record KeyspaceProbe(ReplicaInput.ReadLevel level, StateModel history)
        implements ClientRequest<Long> {

    @Override
    public ReplicaInput.Request request(CallAttempt<Long> attempt) {
        var response =
                new ReadCallback() {
                    @Override
                    public void serve(KeyValueMachine state, ReplicaPosition standing) {
                        attempt.host().crashPoint();
                        attempt.replica().shown();
                        new KeyspaceCheck(attempt.host().id(), state, history)
                                .requireMatchesModel();
                        attempt.reply(standing.revision());
                    }

                    @Override
                    public void failed(Failure failure) {
                        attempt.refuse(WireFailures.of(failure));
                    }
                };
        return new ReplicaInput.Read(level, response);
    }
}
