package io.quorate.replica.txn;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Decision;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnId;
import io.quorate.core.command.TxnPart;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rules of two-phase commit: derives the next log entries from the applied states of the
 * groups. It keeps no state of its own, so any leader can finish what another has begun.
 */
final class TxnPlanner {

    /** An entry for the log of a group, on behalf of a transaction. */
    record Step(GroupId group, TxnId txn, Command.TxnStep command) {

        StepName name() {
            return new StepName(command.getClass(), txn);
        }
    }

    /** Tells a step apart from the others in its group's log. */
    record StepName(Class<?> kind, TxnId txn) {}

    private static final Outcome NOT_KEPT = new Outcome.Refused(new Rejection.ResponseNotCached());

    private final TxnExchange states;
    private final Predicate<GroupId> hasEnded;
    private final Predicate<TxnId> hasCaller;
    private final TerminationPlanner terminations;
    private final Supplier<Directory> directory;
    private long resultBytesRead;

    /** {@code hasCaller} says whether a transaction's caller still waits at this node. */
    TxnPlanner(
            TxnExchange states,
            Predicate<GroupId> hasEnded,
            Predicate<TxnId> hasCaller,
            TerminationPlanner terminations) {
        this.hasCaller = hasCaller;
        this.terminations = terminations;
        this.directory = terminations.directory();
        this.states = states;
        this.hasEnded = hasEnded;
    }

    /** A group's state as a transaction's coordinator reads it; empty if this node has none. */
    private Optional<TxnState> state(GroupId group, TxnId id) {
        return states.state(group, id.coordinator());
    }

    private Optional<Vote> part(GroupId group, TxnId id) {
        return state(group, id).flatMap(state -> state.vote(id));
    }

    /**
     * The next steps of a transaction: a vote, the decision, or applying it in each participating
     * group. {@code isOverdue} says that the voting phase has timed out.
     */
    List<Step> next(Transaction txn, boolean isOverdue) {
        if (txn.decision().isEmpty()) return vote(txn, isOverdue).stream().toList();
        if (txn.isAborted()) return List.of();
        return txn.participants().stream()
                .map(TxnPart::group)
                .filter(group -> !hasFinished(group, txn.id()))
                .map(group -> new Step(group, txn.id(), new Command.Finish(txn.id())))
                .toList();
    }

    /** The next voting step. Groups vote one by one in ascending order, to avoid deadlock. */
    private Optional<Step> vote(Transaction txn, boolean isOverdue) {
        long resultBytes = 0;
        for (TxnPart part : txn.txn().parts()) {
            Optional<Vote> vote = part(part.group(), txn.id());
            if (vote.isEmpty()) return awaitVote(txn, part, isOverdue);
            switch (vote.get()) {
                case Vote.Yes yes -> resultBytes += yes.resultBytes();
                case Vote.No(Outcome response) -> {
                    return decide(txn, new Decision.Abort(response));
                }
                // A participant has already applied the transaction, so the decision was to commit.
                // The decision is missing here because this node's replica of the coordinator group
                // lags, or a disaster recovery lost it.
                case Vote.Finished _ -> {
                    return decide(txn, Decision.COMMIT);
                }
            }
        }
        return resultBytes > Limits.ENTRY_BYTES_MAX
                ? abort(txn, new Rejection.TooManyBytes(Limits.ENTRY_BYTES_MAX))
                : commitIfAwaited(txn, isOverdue);
    }

    /**
     * Decides a transaction for which all groups have voted yes. If its caller still waits, all its
     * keys are locked before that caller can give up, so every later write follows the commit.
     * Otherwise a group may have voted after such a write, which a commit would undo. A registered
     * client may be sending the transaction again, and gets until the end of the voting phase.
     */
    private Optional<Step> commitIfAwaited(Transaction txn, boolean isOverdue) {
        if (hasCaller.test(txn.id())) return decide(txn, Decision.COMMIT);
        return txn.client() == 0 || isOverdue ? decide(txn, abandonment(txn)) : Optional.empty();
    }

    /** The abort of a transaction whose caller does not wait at the coordinator's leader. */
    static Decision abandonment(Transaction txn) {
        return new Decision.Abort(
                new Outcome.Refused(new Rejection.TxnTimedOut(txn.id().coordinator())));
    }

    private Optional<Step> awaitVote(Transaction txn, TxnPart part, boolean isOverdue) {
        if (hasEnded.test(part.group())) {
            int keyspace = part.keys().findFirst().map(Keys::keyspace).orElse(0);
            return abort(txn, new Rejection.UnknownKeyspace(keyspace));
        }
        if (isOverdue || directory.get().isLost(part.group()))
            return abort(txn, new Rejection.TxnTimedOut(part.group()));
        var prepare =
                new Command.Prepare(txn.id(), txn.caller(), part, txn.txn().writersBeside(part));
        return state(part.group(), txn.id())
                .filter(state -> mayVote(state, txn))
                .filter(state -> terminations.isCurrent(part.group(), state))
                .map(_ -> new Step(part.group(), txn.id(), prepare));
    }

    /**
     * Whether a participating group is ready to vote. It must have the cluster version and the
     * permissions that the transaction needs. Both reach it shortly after they reach group 1.
     */
    private static boolean mayVote(TxnState participant, Transaction txn) {
        return participant.clusterVersion() >= ClusterVersion.WITH_MULTI_TXNS
                && participant.rightsVersion() >= txn.rightsVersion()
                && !participant.hasReleased(txn.id());
    }

    private static Optional<Step> abort(Transaction txn, Rejection why) {
        return decide(txn, new Decision.Abort(new Outcome.Refused(why)));
    }

    private static Optional<Step> decide(Transaction txn, Decision decision) {
        return Optional.of(
                new Step(txn.id().coordinator(), txn.id(), new Command.Decide(txn.id(), decision)));
    }

    /**
     * Whether a participating group has applied its part of a transaction. Also true if the group
     * has since dropped its record of the transaction or was deleted: both happen only after the
     * transaction is complete. A lost group will never apply its part, so nothing waits for it.
     */
    private boolean hasFinished(GroupId group, TxnId id) {
        return part(group, id).filter(Vote.Finished.class::isInstance).isPresent()
                || state(group, id).filter(state -> state.hasReleased(id)).isPresent()
                || isGone(group);
    }

    private boolean isGone(GroupId group) {
        return hasEnded.test(group) || directory.get().isLost(group);
    }

    /** Whether a transaction is aborted, or is committed and finished by all its groups. */
    boolean isComplete(Transaction txn) {
        return txn.isAborted()
                || (txn.isCommitted()
                        && txn.participants().stream()
                                .allMatch(part -> hasFinished(part.group(), txn.id())));
    }

    /** Whether a transaction is complete, and this node has all the results that it can get. */
    boolean hasResponse(Transaction txn) {
        return isComplete(txn)
                && txn.participants().stream()
                        .allMatch(part -> txn.isAborted() || hasResults(part.group(), txn.id()));
    }

    private boolean hasResults(GroupId group, TxnId id) {
        return part(group, id).isEmpty() || isGone(group) || states.hasResults(group, id);
    }

    /**
     * The client's response for a committed or aborted transaction. If the transaction committed
     * but this node lacks some group's results, the response says only that it took effect.
     */
    Outcome response(Transaction txn) {
        if (txn.decision().orElseThrow() instanceof Decision.Abort(Outcome response))
            return response;
        List<Long> revisions = new ArrayList<>();
        List<Outcome> results = new ArrayList<>();
        for (TxnPart part : txn.txn().parts()) {
            if (!(part(part.group(), txn.id()).orElse(null) instanceof Vote.Finished(long revision))
                    || revision == PartState.Finished.LOST
                    || !states.hasResults(part.group(), txn.id())) return NOT_KEPT;
            revisions.add(revision);
            TxnTable.Results its = states.results(part.group(), txn.id());
            results.addAll(its.outcomes());
            resultBytesRead += its.bytes();
        }
        return new Outcome.Committed(revisions, results);
    }

    /** The total size of the results that {@link #response} has read from the stores. */
    long resultBytesRead() {
        return resultBytesRead;
    }

    /** The entry that removes a complete transaction. */
    Step close(Transaction txn) {
        Optional<Outcome> response =
                txn.client() == 0
                        ? Optional.empty()
                        : Optional.of(OutcomeCodec.cacheable(response(txn)));
        return new Step(txn.id().coordinator(), txn.id(), new Command.Close(txn.id(), response));
    }

    /**
     * The log entries that make a participant drop its records of finished transactions, one entry
     * per coordinator. Only the coordinator finishes a transaction: a participant never aborts by
     * itself, however long the coordinator is silent.
     *
     * @param worthIt whether dropping a record justifies a log entry. Once one record does, the
     *     entry drops the records of all of that coordinator's finished transactions
     */
    List<Step> releases(GroupId participant, TxnTable its, Predicate<PartState> worthIt) {
        Map<GroupId, Step> steps = new TreeMap<>();
        for (Map.Entry<TxnId, PartState> part : its.parts().entrySet()) {
            TxnId id = part.getKey();
            GroupId coordinator = id.coordinator();
            if (coordinator.equals(participant) || steps.containsKey(coordinator)) continue;
            if (!worthIt.test(part.getValue())) continue;
            openIfClosed(id, participant)
                    .map(open -> new Command.Release(coordinator, open))
                    .ifPresent(
                            release -> steps.put(coordinator, new Step(participant, id, release)));
        }
        return List.copyOf(steps.values());
    }

    /**
     * If this node knows that transaction {@code id} is closed, returns the transactions that its
     * coordinator still has open with {@code participant}. Otherwise returns empty. A transaction
     * is closed once it is aborted, or finished by every group. If its coordinator was lost since,
     * only the {@link TerminationPlanner} can end it.
     */
    private Optional<OpenTxns> openIfClosed(TxnId id, GroupId participant) {
        int losses = directory.get().placement().lossesOf(id.coordinator());
        if (id.generation() < losses) return Optional.empty();
        if (hasEnded.test(id.coordinator()))
            return Optional.of(losses == 0 ? OpenTxns.NONE : OpenTxns.noneOf(losses));
        return states.state(id.coordinator(), participant)
                .filter(its -> its.generation() == id.generation() && its.hasClosed(id))
                .map(TxnState::open);
    }

    /**
     * Whether a participant knows its coordinator's state, and the transaction may be open there.
     */
    boolean mayBeOpen(TxnId id, GroupId participant) {
        return states.state(id.coordinator(), participant)
                .filter(its -> !its.hasClosed(id))
                .isPresent();
    }

    /** Whether a participant knows that a transaction is closed. */
    boolean isClosed(TxnId id, GroupId participant) {
        return openIfClosed(id, participant).isPresent();
    }

    /** The groups that must act before a cross-group transaction can proceed. */
    List<GroupId> awaited(Transaction txn) {
        Stream<GroupId> groups = txn.participants().stream().map(TxnPart::group);
        if (txn.isAborted()) return List.of();
        if (txn.isCommitted())
            return groups.filter(group -> !hasFinished(group, txn.id())).toList();
        Optional<GroupId> voter = groups.filter(it -> part(it, txn.id()).isEmpty()).findFirst();
        return List.of(voter.orElse(txn.id().coordinator()));
    }
}
