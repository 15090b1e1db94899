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
 * Speeds up the linearizability search by giving the operations non-overlapping time intervals, in
 * the order of their revisions. A write comes before the reads at its revision.
 *
 * <p>The exception is a write whose revision is unknown. Its interval starts after all operations
 * that completed before the write was called, and never ends. These writes are the only operations
 * that the search still has to put in order.
 *
 * <p>Use this only for a history whose revisions agree with real time. Then an order that is valid
 * for the new intervals is also valid for the original ones.
 */
final class IntervalNarrower {

    /**
     * An operation's sort key: a revision, then a rank. Within a revision, the write that created
     * it has rank 0, and reads have rank 1. A write whose revision is unknown has rank 2, and is
     * sorted under the highest revision that any client had seen before that write began.
     */
    private record Place(int id, long revision, int rank) {}

    private final Placement placement;
    private final Map<Integer, Long> times = new HashMap<>();

    IntervalNarrower(History history, Placement placement) {
        this.placement = placement;
        List<Place> places = new ArrayList<>();
        for (Operation operation : history.operations()) {
            long revision = placement.revisionOf(operation);
            if (placement.isUnplaced(operation)) {
                places.add(new Place(operation.id(), placement.floor(operation), 2));
            } else if (revision >= 0 && !operation.isFail()) {
                places.add(new Place(operation.id(), revision, operation.mayHaveWritten() ? 0 : 1));
            }
        }
        places.sort(Comparator.comparingLong(Place::revision).thenComparingInt(Place::rank));
        long time = 0;
        for (Place place : places) times.put(place.id(), time += 2);
    }

    /**
     * Returns the operation with its narrowed time interval. The argument may be a whole operation,
     * or just one key's part of a range read or transaction.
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
     * An operation's outcome. A put with an unknown outcome counts as successful if a read has
     * shown the revision that it wrote.
     */
    private Outcome outcome(Operation operation) {
        long revision = placement.revisionOf(operation);
        boolean isPut = operation.invocation() instanceof Invocation.Put;
        if (!isPut || !operation.isUnknown() || revision < 0) return operation.outcome();
        return new Outcome.Ok(new Response.Stored(), revision);
    }
}
