package io.quorate.simulation.client;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.model.StateModel;

/**
 * A request with a command that is not an operation on keys.
 *
 * @param history the model, which must have the same outcome as the response
 */
public record CommandRequest(Command command, StateModel history)
        implements ClientRequest<Outcome> {

    @Override
    public ReplicaInput.Request request(CallAttempt<Outcome> attempt) {
        var response =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition standing) {
                        attempt.host().crashPoint();
                        history.commands().requireMatchesModel(command, outcome);
                        if (outcome instanceof Outcome.Refused refused) {
                            attempt.refuse(WireFailures.of(refused.rejection()));
                        } else {
                            attempt.reply(outcome);
                        }
                    }

                    @Override
                    public void failed(Failure failure) {
                        attempt.refuse(WireFailures.of(failure));
                    }
                };
        return new ReplicaInput.Write(CommandCodec.encode(command), response);
    }
}
