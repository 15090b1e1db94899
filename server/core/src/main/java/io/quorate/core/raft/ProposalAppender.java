package io.quorate.core.raft;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.Refusal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Appends commands to the leader's log, within the limits on entries that are not applied yet. */
record ProposalAppender(RaftState state, LeadershipTransfer transfer) {

    /**
     * "If command received from client: append entry to local log" (Figure 2, leaders). If one
     * proposal is refused for overload, all later ones in the list are refused too, because they
     * must not overtake the refused one.
     */
    void propose(List<Proposal> proposals) {
        if (!state.isLeader()) {
            refuse(proposals, new Refusal.NotLeader(state.leader()));
            return;
        }
        if (transfer.transferee().isPresent()) {
            refuse(proposals, new Refusal.TransferInProgress(transfer.transferee().get()));
            return;
        }
        if (!state.isVoter()) {
            // This leader is being removed, so any command that it accepts now might be lost.
            refuse(proposals, new Refusal.NotLeader(Optional.empty()));
            return;
        }
        var accepted = new ArrayList<Long>(proposals.size());
        long term = state.currentTerm();
        var first = new LogId(term, state.log.lastIndex() + 1);
        for (Proposal proposal : proposals) {
            if (!hasCapacityFor(proposal)) break;
            long index = state.log.lastIndex() + 1;
            state.log.append(Entry.command(term, index, proposal.command()));
            accepted.add(proposal.request());
        }
        if (!accepted.isEmpty()) state.effects.add(new Effect.Placed(first, accepted));
        List<Proposal> refused = proposals.subList(accepted.size(), proposals.size());
        if (!refused.isEmpty()) refuse(refused, new Refusal.Overloaded());
    }

    /**
     * Whether a command fits the limits on entry size and on unapplied entries. A command that does
     * not fit is refused with an overload error. An oversized command gets that error too: it needs
     * no error of its own, because callers already enforce far lower size limits.
     */
    private boolean hasCapacityFor(Proposal proposal) {
        int bytes = proposal.command().size();
        long unappliedEntries = state.log.lastIndex() - state.log.appliedIndex();
        return bytes <= state.config.bounds().entryBytesMax()
                && state.log.unappliedBytes() + bytes <= state.config.bounds().unappliedBytesMax()
                && state.log.unappliedBytes() + bytes <= state.memory.unapplied().capacity()
                && unappliedEntries < state.config.bounds().unappliedEntriesMax();
    }

    private void refuse(List<Proposal> proposals, Refusal refusal) {
        List<Long> requests = proposals.stream().map(Proposal::request).toList();
        state.effects.add(new Effect.RefuseProposals(requests, refusal));
    }
}
