package io.quorate.replica.txn;

import io.quorate.core.command.Command;
import io.quorate.core.command.Termination;
import io.quorate.core.command.TxnId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.replica.txn.TxnPlanner.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Derives the entries that end the transactions of a lost coordinator, by cooperative termination
 * (Bernstein and others, Concurrency Control and Recovery in Database Systems, section 7.4). A
 * participant commits if any group has applied its part. It aborts once every group has logged that
 * it has applied none, and takes no more steps from that coordinator.
 */
record TerminationPlanner(TxnExchange states, Supplier<Directory> directory) {

    /**
     * Whether a group has logged every loss of the groups that still exist. Until then it begins no
     * transaction and casts no vote, because that entry resets a checksum.
     */
    boolean isCurrent(GroupId group, TxnState state) {
        Directory now = directory.get();
        for (Map.Entry<GroupId, Integer> loss : now.placement().losses().entrySet()) {
            GroupId lost = loss.getKey();
            if (!lost.equals(group)
                    && !now.hasEnded(lost)
                    && state.termination(lost).losses() < loss.getValue()) return false;
        }
        return true;
    }

    /** The steps that a group needs in its own log, and in the logs of the groups that it asks. */
    List<Step> steps(GroupId group, TxnTable txns) {
        List<Step> steps = new ArrayList<>();
        Directory now = directory.get();
        for (Map.Entry<GroupId, Integer> loss : now.placement().losses().entrySet()) {
            GroupId lost = loss.getKey();
            if (lost.equals(group)) continue;
            var news = new Termination(loss.getValue(), new TreeSet<>());
            List<TxnId> orphans =
                    txns.partsOf(lost).keySet().stream().filter(news::isOrphan).toList();
            boolean isLogged = txns.termination(lost).losses() >= news.losses();
            if (isLogged && !orphans.isEmpty()) resolve(group, txns, orphans, news, steps);
            else if (!isLogged && !(orphans.isEmpty() && now.hasEnded(lost)))
                steps.add(step(group, new Command.Terminate(lost, news, false)));
        }
        return steps;
    }

    private void resolve(
            GroupId group, TxnTable txns, List<TxnId> orphans, Termination news, List<Step> steps) {
        GroupId lost = orphans.getFirst().coordinator();
        Termination own = txns.termination(lost);
        Termination known = news;
        boolean isFinal = true;
        for (GroupId other : directory.get().consensusGroups()) {
            if (other.equals(group) || other.equals(lost)) continue;
            Optional<Termination> its =
                    states.state(other, group).map(state -> state.termination(lost));
            if (its.isPresent())
                known = new Termination(news.losses(), known.merge(its.get()).committed());
            if (its.isPresent() && its.get().losses() >= news.losses()) continue;
            isFinal = false;
            steps.add(step(other, new Command.Terminate(lost, news, false)));
        }
        boolean isDue = false;
        for (TxnId id : orphans) {
            boolean isPrepared = txns.parts().get(id) instanceof PartState.Prepared;
            if (isPrepared && own.isCommitted(id))
                steps.add(new Step(group, id, new Command.Finish(id)));
            else isDue |= !isPrepared || isFinal || known.isCommitted(id);
        }
        if (isDue) steps.add(step(group, new Command.Terminate(lost, known, isFinal)));
    }

    static Step step(GroupId group, Command.Terminate command) {
        return new Step(group, new TxnId(command.coordinator(), 0), command);
    }
}
