package io.quorate.simulation.client;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.model.TxnLedger;

/**
 * A transaction across groups, for its coordinator.
 *
 * @param command the transaction, or the command that numbers it
 */
public record MultiTxnRequest(Command.MultiTxn txn, Command command, TxnLedger ledger)
        implements ClientRequest<Outcome> {

    @Override
    public ReplicaInput.Request request(CallAttempt<Outcome> attempt) {
        var response =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        attempt.host().crashPoint();
                        ledger.requireMatches(txn, outcome);
                        if (outcome instanceof Outcome.Refused(Rejection why))
                            attempt.refuse(WireFailures.of(why));
                        else attempt.reply(outcome);
                    }

                    @Override
                    public void failed(Failure failure) {
                        attempt.refuse(WireFailures.of(failure));
                    }

                    // A late request may begin. After that, the node knows if its caller has left.
                    @Override
                    public boolean mayPropose() {
                        return !attempt.isOver() || !ledger.hasBegun(txn);
                    }
                };
        return attempt.host()
                .process()
                .orElseThrow()
                .hosting()
                .txns()
                .begin(
                        txn.parts().getFirst().group(),
                        new ReplicaInput.Write(CommandCodec.encode(command), response));
    }
}
