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
 * the order of their revisions. A write comes before the reads of its revision. A write with an
 * unknown revision begins after all operations that completed before its call, and never ends. The
 * search then only has to order those writes.
 *
 * <p>Use this only for a history whose revisions agree with real time. Then a valid order of the
 * narrowed operations is also one of the original ones.
 */
final class IntervalNarrower {

    /**
     * An operation's sort key. Within one revision, the write that created the revision has rank 0,
     * and reads of it have rank 1. Rank 2 is for a write whose own revision is unknown, but which
     * began after a client saw this revision.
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
     * Returns the operation with its narrowed time interval. The operation may also be the part of
     * a range read or transaction that concerns one key.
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

    /** The outcome. An unknown put counts as successful if a read has revealed its revision. */
    private Outcome outcome(Operation operation) {
        long revision = placement.revisionOf(operation);
        boolean isPut = operation.invocation() instanceof Invocation.Put;
        if (!isPut || !operation.isUnknown() || revision < 0) return operation.outcome();
        return new Outcome.Ok(new Response.Stored(), revision);
    }
}
