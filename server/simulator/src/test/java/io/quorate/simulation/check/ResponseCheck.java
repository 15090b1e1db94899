package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedSession;
import io.quorate.simulation.client.WriteSequence;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.model.ExpectedReplies;
import io.quorate.simulation.model.ModelWriteListener;
import io.quorate.simulation.model.SequencedWrites;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.workload.CounterHistory;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks linearizability: compares every response with the committed history as it arrives. Each
 * response names its revision, so the check is exact. The revisions are a total order, a response
 * agrees with the history at its revision, and no linearizable operation sees less than was
 * acknowledged before it began.
 */
public final class ResponseCheck implements ModelWriteListener {

    private final CoverageCounts counts;
    private final ClientHistoryCheck historyCheck;
    private final List<Operation> operations = new ArrayList<>();
    private final double slowest;
    private final AcknowledgedRevisions acknowledged = new AcknowledgedRevisions();
    private final SequencedWrites numberedChanges;
    private ExpectedReplies expected;
    private long nowNanos;
    private int first;

    /**
     * @param historyCheck is told what the callers see, for an independent check
     * @param slowest the lowest rate that a node's clock may have, relative to true time
     */
    public ResponseCheck(CoverageCounts counts, ClientHistoryCheck historyCheck, double slowest) {
        this.counts = counts;
        this.historyCheck = historyCheck;
        this.slowest = slowest;
        numberedChanges = new SequencedWrites(this, counts);
    }

    public void compareWith(StateModel state) {
        expected = new ExpectedReplies(state);
    }

    /** What registered clients asked for. */
    public SequencedWrites numberedChanges() {
        return numberedChanges;
    }

    /** What is done to counters. */
    public CounterHistory counters() {
        return historyCheck.counters();
    }

    /** How many operations have begun. */
    public int begun() {
        return operations.size();
    }

    /** The highest revision that anybody was answered. */
    public long highestAnswered() {
        return acknowledged.highest();
    }

    /** The highest revision that was answered before a moment, by the slowest allowed clock. */
    public long highestAnswered(long nanos, long earlierByNanos) {
        return acknowledged.highestBefore(nanos - (long) (earlierByNanos / slowest));
    }

    /** The number that the next operation will have. */
    public long next() {
        return (long) first + operations.size();
    }

    /** Numbers operations after those of an earlier run, whose values a backup contains. */
    public void continueAfter(ResponseCheck old) {
        first = Math.toIntExact(old.next());
    }

    /** A caller begins an operation. */
    public Operation begin(
            long now,
            int caller,
            Operation.Request request,
            Optional<SimulatedSession> session,
            Optional<WriteSequence> numbered) {
        long number = next();
        long floor = acknowledged.highest();
        var operation = new Operation(number, caller, request, session, numbered, now, floor);
        operations.add(operation);
        numbered.ifPresent(its -> numberedChanges.begins(operation, its));
        historyCheck.begins(operation);
        return operation;
    }

    /** A write is in the history. */
    @Override
    public void tookEffect(long number, long revision) {
        Operation operation = operation(number);
        InvariantViolation.require(
                operation.tookEffectAt == 0,
                "%s took effect at %d and again at %d",
                operation,
                operation.tookEffectAt,
                revision);
        InvariantViolation.require(
                operation.status != Operation.Status.NOT_DONE,
                "%s was answered as not done, and took effect at %d",
                operation,
                revision);
        // Every node applies the one log, so this is the order on each of them.
        InvariantViolation.require(
                revision > operation.met,
                "%s took effect at %d, and its session had met %d before: monotonic writes, or"
                        + " writes follow reads",
                operation,
                revision,
                operation.met);
        operation.tookEffectAt = revision;
    }

    @Override
    public void carriedOut(long number, Operation.Reply reply) {
        Operation operation = operation(number);
        InvariantViolation.require(
                operation.outcome.isEmpty(),
                "%s came to %s, and was carried out again",
                operation,
                operation.outcome);
        InvariantViolation.require(
                operation.status != Operation.Status.NOT_DONE,
                "%s was answered as not done, and was carried out",
                operation);
        operation.outcome = Optional.of(reply);
    }

    @Override
    public void refused(long number, Rejection why) {
        operation(number).refusals.add(why);
        if (why instanceof Rejection.StaleFence) counts.hit(Situation.STALE_FENCE_REFUSED);
        if (why instanceof Rejection.UnknownLease) {
            counts.hit(Situation.PUT_UNDER_AN_ENDED_LEASE);
        }
    }

    @Override
    public void heldAfterFailover() {
        counts.hit(Situation.COMPARE_HELD_AFTER_A_FAILOVER);
    }

    /** When the caller of an operation began to ask for it. */
    public long askedNanos(long number) {
        return operation(number).begunNanos;
    }

    public Operation operation(long number) {
        InvariantViolation.require(
                number >= first && number < next(), "%d is nobody's operation", number);
        return operations.get((int) number - first);
    }

    /** The caller was told that it was not done. */
    public void notDone(Operation operation) {
        operation.status = Operation.Status.NOT_DONE;
        historyCheck.notDone(operation);
        InvariantViolation.require(
                operation.tookEffectAt == 0,
                "%s took effect at %d, and is answered as not done",
                operation,
                operation.tookEffectAt);
        InvariantViolation.require(
                operation.outcome.isEmpty(),
                "%s was carried out, and is answered as not done",
                operation);
        if (isWrite(operation)) counts.hit(Situation.WRITE_NOT_DONE);
    }

    /** The caller was told that the outcome is unknown. */
    public void unknown(Operation operation) {
        operation.status = Operation.Status.UNKNOWN;
        historyCheck.unknown(operation);
        InvariantViolation.require(isWrite(operation), "%s has an unknown outcome", operation);
        counts.hit(Situation.WRITE_UNKNOWN);
        if (operation.numbered.isPresent()) counts.hit(Situation.NUMBERED_WRITE_UNKNOWN);
    }

    private static boolean isWrite(Operation operation) {
        return switch (operation.request) {
            case Operation.Request.Put _,
                    Operation.Request.Delete _,
                    Operation.Request.DeleteRange _,
                    Operation.Request.PutIf _,
                    Operation.Request.Txn _,
                    Operation.Request.Fenced _ ->
                    true;
            case Operation.Request.Get _, Operation.Request.Range _ -> false;
        };
    }

    /** The caller has its response. */
    public void done(long now, Operation operation, Operation.Reply reply) {
        nowNanos = now;
        operation.status = Operation.Status.DONE;
        historyCheck.done(operation, reply);
        switch (operation.request) {
            case Operation.Request.PutIf _, Operation.Request.Txn _ ->
                    requireMatchesModel(operation, reply);
            case Operation.Request.Fenced _ -> {
                requireMatchesModel(operation, reply);
                counts.hit(Situation.FENCED_WRITE_DONE);
            }
            case Operation.Step _, Operation.Request.DeleteRange _ -> {
                if (operation.numbered.isPresent()) requireMatchesModel(operation, reply);
            }
        }
        switch (reply) {
            case Operation.Reply.Done(long revision) -> put(operation, revision);
            case Operation.Reply.Unmet unmet -> {
                requireAbove(operation, unmet.revision(), operation.floor);
                counts.hit(Situation.COMPARE_FAILED);
            }
            case Operation.Reply.Each each -> {
                put(operation, each.revision());
                counts.hit(Situation.TRANSACTION_DONE);
            }
            case Operation.Reply.Deleted deleted -> deleted(operation, deleted);
            case Operation.Reply.DeletedAll all -> deletedAll(operation, all);
            case Operation.Reply.Found found -> found(operation, found);
            case Operation.Reply.FoundAll all -> foundAll(operation, all);
        }
        boolean isDoneOnce = operation.numbered.isPresent() && operation.tookEffectAt > 0;
        if (isDoneOnce) counts.hit(Situation.NUMBERED_WRITE_DONE);
        operation.session.ifPresent(session -> updateSession(session, operation, reply));
    }

    private void updateSession(
            SimulatedSession session, Operation operation, Operation.Reply reply) {
        session.answered(reply);
        switch (reply) {
            case Operation.Reply.Found found ->
                    found.version().ifPresent(version -> shown(session, version));
            case Operation.Reply.Unmet unmet ->
                    unmet.version().ifPresent(version -> shown(session, version));
            case Operation.Reply.FoundAll all ->
                    all.versions().forEach(each -> shown(session, each.version()));
            case Operation.Reply.Done _, Operation.Reply.Each _ -> session.made(operation);
            case Operation.Reply.Deleted _, Operation.Reply.DeletedAll _ -> {}
        }
    }

    private void shown(SimulatedSession session, Version version) {
        long writer = WrittenValues.operation(version.value());
        if (writer >= first) session.shown(operation(writer));
    }

    /** The response does not show the earlier state, so only the model can check it. */
    private static void requireMatchesModel(Operation operation, Operation.Reply reply) {
        InvariantViolation.require(
                operation.outcome.equals(Optional.of(reply)),
                "%s is answered with %s, and came to %s",
                operation,
                reply,
                operation.outcome);
    }

    private void put(Operation operation, long revision) {
        InvariantViolation.require(
                operation.tookEffectAt == revision,
                "%s is answered as done at %d, and took effect at %d",
                operation,
                revision,
                operation.tookEffectAt);
        requireAbove(operation, revision, operation.floor + 1);
        counts.hit(Situation.WRITE_DONE);
    }

    private void deleted(Operation operation, Operation.Reply.Deleted deleted) {
        expected.requireDeleted(operation, deleted);
        boolean isChange = deleted.count() > 0;
        requireAbove(operation, deleted.revision(), operation.floor + (isChange ? 1 : 0));
        counts.hit(Situation.WRITE_DONE);
    }

    private void deletedAll(Operation operation, Operation.Reply.DeletedAll all) {
        expected.requireDeleted(operation, all);
        boolean isChange = !all.previous().isEmpty();
        requireAbove(operation, all.revision(), operation.floor + (isChange ? 1 : 0));
        if (isChange) counts.hit(Situation.RANGE_DELETED);
    }

    private void requireAbove(Operation operation, long revision, long least) {
        InvariantViolation.require(
                revision >= least,
                "%s is answered at revision %d, and had to see %d: it is not linearizable",
                operation,
                revision,
                least);
        acknowledged.acknowledge(nowNanos, revision);
    }

    private void found(Operation operation, Operation.Reply.Found found) {
        var request = (Operation.Request.Get) operation.request;
        expected.requireFound(operation, request.key(), found.revision(), found.version());
        read(operation, request.level(), found.revision(), found.stalenessNanos());
    }

    private void read(
            Operation operation, Operation.Level level, long revision, long stalenessNanos) {
        boolean isStale = revision < operation.floor;
        switch (level) {
            case Operation.Level.Linearizable _ -> {
                requireAbove(operation, revision, operation.floor);
                counts.hit(Situation.LINEARIZABLE_READ_DONE);
            }
            case Operation.Level.Eventual _ -> {
                counts.hit(Situation.EVENTUAL_READ_DONE);
                if (isStale) counts.hit(Situation.EVENTUAL_READ_WAS_STALE);
            }
            case Operation.Level.InSession _ -> {
                counts.hit(Situation.SESSION_READ_DONE);
                if (isStale) counts.hit(Situation.SESSION_READ_WAS_STALE);
            }
            case Operation.Level.Bounded(long nanos) -> {
                requireFresh(operation, revision, nanos, stalenessNanos);
                counts.hit(Situation.BOUNDED_READ_DONE);
                if (isStale) counts.hit(Situation.BOUNDED_READ_WAS_STALE);
            }
        }
    }

    /** By the node's clock, which may be slow: then it takes a longer time for a shorter one. */
    private void requireFresh(
            Operation operation, long revision, long allowed, long updateSession) {
        InvariantViolation.require(
                updateSession >= 0 && updateSession <= allowed,
                "%s is answered as %d ns stale, and %d are allowed",
                operation,
                updateSession,
                allowed);
        long known = highestAnswered(operation.begunNanos, updateSession);
        InvariantViolation.require(
                revision >= known,
                "%s is answered at revision %d as %d ns stale, and %d was known before",
                operation,
                revision,
                updateSession,
                known);
    }

    private void foundAll(Operation operation, Operation.Reply.FoundAll all) {
        expected.requireAll(operation, all);
        counts.hit(Situation.RANGE_READ_DONE);
        Operation.Level level = ((Operation.Request.Range) operation.request).level();
        read(operation, level, all.revision(), all.stalenessNanos());
    }

    /**
     * Runs the external checkers, and counts what became of the writes with an unknown outcome. The
     * run must have settled.
     */
    public void settled() {
        historyCheck.verify();
        historyCheck.counters().settled(expected.state(), counts);
        for (Operation operation : operations) {
            if (operation.status != Operation.Status.UNKNOWN) continue;
            if (operation.request instanceof Operation.Request.Delete) continue;
            if (operation.request instanceof Operation.Request.DeleteRange) continue;
            counts.hit(
                    operation.tookEffectAt > 0
                            ? Situation.UNKNOWN_WRITE_TOOK_EFFECT
                            : Situation.UNKNOWN_WRITE_TOOK_NO_EFFECT);
        }
    }
}
