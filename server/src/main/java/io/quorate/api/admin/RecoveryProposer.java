package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.List;
import java.util.function.Predicate;

/**
 * Carries out a keyspace's disaster recovery: proposes the given commands one at a time, and then
 * responds to the client. The commands go to group 1, the consensus group that lists all keyspaces.
 * Runs on the event loop of that group's leader.
 *
 * @param isInEffect tests whether a command that was just applied had its intended effect. If not,
 *     the client's call fails
 */
record RecoveryProposer(
        GroupContext context,
        ServedGroup first,
        List<? extends Command> commands,
        Predicate<Command> isInEffect) {

    void run(
            RecoverKeyspaceResponse.Builder response,
            StreamObserver<RecoverKeyspaceResponse> call) {
        proposeFrom(0, response, call);
    }

    private void proposeFrom(
            int index,
            RecoverKeyspaceResponse.Builder response,
            StreamObserver<RecoverKeyspaceResponse> call) {
        if (index == commands.size()) {
            response.setHeader(context.headers().ofChange(first.position()));
            Responses.send(call, response.build());
            return;
        }
        Command command = commands.get(index);
        var next =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        if (isInEffect.test(command)) proposeFrom(index + 1, response, call);
                        else failed(new Failure.ChangeInProgress());
                    }

                    @Override
                    public void failed(Failure failure) {
                        var partly =
                                new Failure.OutcomeUnknown("only a part of the recovery is done");
                        Responses.fail(call, context.failures().of(index == 0 ? failure : partly));
                    }
                };
        first.mailbox().post(new ReplicaInput.Write(CommandCodec.encode(command), next));
    }
}
