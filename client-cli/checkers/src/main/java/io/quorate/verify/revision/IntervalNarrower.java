package io.quorate.verify.revision;

import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replaces each operation's interval between call and response by a disjoint slot in revision
 * order, writes before the reads of their revision. A write with an unknown revision has no end,
 * and begins after all operations that completed before its call. A search then only has to order
 * those writes.
 *
 * <p>Use this only for a history whose revisions agree with real time. Then a valid order of the
 * narrowed operations is also one of the original ones.
 */
final class IntervalNarrower {

    private record Place(long revision, int rank) {}

    private final Placement placement;
    private final Map<Integer, Long> times = new HashMap<>();

    IntervalNarrower(History history, Placement placement, Map<Integer, Long> floors) {
        this.placement = placement;
        Map<Integer, Place> places = new HashMap<>();
        List<Operation> ordered = new ArrayList<>();
        for (Operation operation : history.operations()) {
            long revision = placement.revisionOf(operation);
            Long floor = floors.get(operation.id());
            if (operation.isFail() || (revision < 0 && floor == null)) continue;
            places.put(
                    operation.id(),
                    revision < 0
                            ? new Place(floor, 2)
                            : new Place(revision, operation.mayHaveWritten() ? 0 : 1));
            ordered.add(operation);
        }
        ordered.sort(
                Comparator.comparingLong(
                                (Operation operation) -> places.get(operation.id()).revision())
                        .thenComparingInt(operation -> places.get(operation.id()).rank()));
        long time = 0;
        for (Operation operation : ordered) times.put(operation.id(), time += 2);
    }

    /**
     * Returns the operation with its narrowed interval. It may also be the one-key part of a range
     * or transaction.
     */
    Operation of(Operation operation) {
        Long invoked = times.get(operation.id());
        if (invoked == null) return operation;
        Outcome outcome = outcome(operation);
        return new Operation(
                operation.id(),
                operation.client(),
                operation.session(),
                operation.sequence(),
                operation.invocation(),
                invoked,
                outcome instanceof Outcome.Unknown ? Operation.NEVER : invoked + 1,
                operation.invokedNanos(),
                operation.endedNanos(),
                outcome);
    }

    /**
     * The outcome, where an unknown put counts as successful if a read has revealed its revision.
     */
    private Outcome outcome(Operation operation) {
        long revision = placement.revisionOf(operation);
        boolean isObservedPut =
                operation.isUnknown()
                        && revision >= 0
                        && operation.invocation() instanceof Invocation.Put;
        return isObservedPut
                ? new Outcome.Ok(new Response.Stored(), revision)
                : operation.outcome();
    }
}
