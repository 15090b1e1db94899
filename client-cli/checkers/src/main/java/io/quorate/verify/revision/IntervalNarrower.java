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

    /** Within one revision, the write has rank 0, its reads 1, and writes that may follow 2. */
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
        boolean isPut = operation.invocation() instanceof Invocation.Put;
        if (!isPut || !operation.isUnknown() || revision < 0) return operation.outcome();
        return new Outcome.Ok(new Response.Stored(), revision);
    }
}
