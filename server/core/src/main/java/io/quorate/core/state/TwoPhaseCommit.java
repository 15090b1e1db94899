package io.quorate.core.state;

import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.Decision;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClientTable;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.StoreBatch;

import java.util.List;
import java.util.Optional;

/**
 * Applies the log entries of transactions across groups. {@code docs/internals/two-phase-commit.md}
 * has the protocol.
 *
 * <p>A group's part of a transaction cannot fail after the group has voted yes. Locks keep the rows
 * that it read from changing, and the space that it needs is reserved.
 */
record TwoPhaseCommit(
        TxnTable txns,
        CommandExecutor executor,
        Authorizer authorizer,
        AccountTable accounts,
        ClientTable clients) {

    private static final Outcome NOTHING = new Outcome.Nothing();

    /**
     * Begins a cross-group transaction on its coordinator, which votes on its own operations first.
     * If the coordinator votes no, no other group learns of the transaction. The caller has checked
     * permissions and locks.
     */
    Outcome begin(
            Command.MultiTxn txn,
            Caller caller,
            Optional<Command.Once> numbered,
            StoreBatch batch) {
        TxnPart own = txn.parts().getFirst();
        PartState vote = vote(own, txn.writersBeside(own));
        if (vote instanceof PartState.Refused(Outcome response)) return response;
        if (txn.parts().size() == 1) {
            Outcome.Txn done = executor.commit(own, batch);
            return new Outcome.Committed(List.of(done.revision()), done.results());
        }
        TxnId id = txns.open(txn, caller, accounts.now().version(), numbered);
        txns.vote(id, vote);
        return new Outcome.Begun(id);
    }

    Outcome apply(Command.TxnStep step, StoreBatch batch) {
        switch (step) {
            case Command.Prepare prepare -> {
                return txns.isOrphan(prepare.id()) ? NOTHING : prepare(prepare);
            }
            case Command.Decide decide -> decide(decide, batch);
            case Command.Finish(TxnId id) -> {
                if (!txns.isOrphan(id) || txns.termination(id.coordinator()).isCommitted(id))
                    finish(id, batch);
            }
            case Command.Terminate terminate -> txns.terminate(terminate);
            case Command.Close close -> close(close);
            case Command.Release(GroupId coordinator, OpenTxns open) ->
                    txns.release(coordinator, open);
        }
        return NOTHING;
    }

    /**
     * Votes on this group's part of a transaction. If a lock blocks that part, casts no vote, and
     * the leader retries.
     */
    private Outcome prepare(Command.Prepare prepare) {
        if (txns.hasReleased(prepare.id()) || txns.part(prepare.id()).isPresent()) return NOTHING;
        if (txns.blocks(prepare)) return CommandExecutor.KEY_LOCKED;
        PartState vote =
                authorizer.authorizePart(prepare)
                                instanceof Authorizer.Verdict.Refuse(Rejection why)
                        ? new PartState.Refused(new Outcome.Refused(why))
                        : vote(prepare.part(), prepare.writers());
        if (vote.equals(new PartState.Refused(CommandExecutor.KEY_LOCKED)))
            return CommandExecutor.KEY_LOCKED;
        txns.vote(prepare.id(), vote);
        return NOTHING;
    }

    private PartState vote(TxnPart part, List<GroupId> writers) {
        Outcome outcome = executor.dryRun(part);
        return outcome instanceof Outcome.Txn
                ? new PartState.Prepared(
                        part, writers, executor.growth(), OutcomeCodec.encode(outcome).size())
                : new PartState.Refused(outcome);
    }

    private void decide(Command.Decide decide, StoreBatch batch) {
        Optional<Transaction> txn = txns.coordinated(decide.id());
        if (txn.isEmpty() || txn.get().decision().isPresent()) return;
        txns.decide(txn.get(), decide.decision());
        switch (decide.decision()) {
            case Decision.Commit _ -> finish(decide.id(), batch);
            case Decision.Abort _ -> txns.drop(decide.id());
        }
    }

    private void finish(TxnId id, StoreBatch batch) {
        Optional<PartState> part = txns.part(id);
        if (part.isPresent() && part.get() instanceof PartState.Prepared prepared) {
            Outcome.Txn done = executor.commit(prepared.part(), batch);
            txns.finish(id, prepared.writers(), done.revision(), done.results());
        } else if (!txns.hasReleased(id)
                && part.filter(PartState.Finished.class::isInstance).isEmpty()) {
            // This group's vote and prepared operations were lost in a forced recovery, after a
            // majority failed. Report this group's part of the transaction as finished anyway.
            // Otherwise the coordinator would wait forever.
            txns.finish(id, List.of(), PartState.Finished.LOST, List.of());
        }
    }

    private void close(Command.Close close) {
        Optional<Transaction> txn = txns.coordinated(close.id());
        if (txn.isEmpty()) return;
        if (close.response().isPresent())
            clients.replaceOutcome(
                    txn.get().client(), txn.get().sequence(), close.response().get());
        txns.close(close.id());
    }
}
