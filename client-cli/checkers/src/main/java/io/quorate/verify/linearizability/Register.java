package io.quorate.verify.linearizability;

import io.quorate.verify.Condition;
import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The model of a key with get, put, delete and conditional put. {@link #ofValues} compares only
 * values. {@link #ofRevisions} also compares the revisions in responses, and supports conditions on
 * revisions.
 *
 * <p>A put with an unknown outcome reports no revision. The model learns that revision from a
 * response that shows the put's value, unless another operation stored the same value. If no
 * response shows the value, the put gets revision 0, which matches any revision.
 */
public final class Register implements Model<Cell> {

    private final boolean goesByRevisions;
    private final Set<String> writtenOnce;
    private final Map<String, Long> revisions;

    private Register(
            boolean goesByRevisions, Set<String> writtenOnce, Map<String, Long> revisions) {
        this.goesByRevisions = goesByRevisions;
        this.writtenOnce = writtenOnce;
        this.revisions = revisions;
    }

    /** A register that compares only values, never revisions. Takes all operations on the key. */
    public static Register ofValues(List<Operation> operations) {
        return new Register(false, writtenOnce(operations), Map.of());
    }

    /**
     * Creates the model of one key as a compare-and-set register with a value and a revision.
     *
     * @param operations all operations on the key; their responses show which revision a write got
     */
    public static Register ofRevisions(List<Operation> operations) {
        Set<String> writtenOnce = writtenOnce(operations);
        Map<String, Long> returned = new TreeMap<>();
        for (Operation operation : operations) {
            found(operation)
                    .filter(found -> found.modRevision() != 0)
                    .filter(found -> writtenOnce.contains(found.value()))
                    .ifPresent(found -> returned.put(found.value(), found.modRevision()));
        }
        return new Register(true, writtenOnce, returned);
    }

    /** What a get has found; empty for any other response. */
    private static Optional<Response.Found> found(Operation operation) {
        return operation
                .response()
                .filter(Response.Found.class::isInstance)
                .map(Response.Found.class::cast);
    }

    private static Set<String> writtenOnce(List<Operation> operations) {
        Set<String> once = new HashSet<>();
        Set<String> twice = new HashSet<>();
        for (Operation operation : operations) {
            Optional<String> written = operation.invocation().writtenValue();
            if (written.isPresent() && !once.add(written.get())) twice.add(written.get());
        }
        once.removeAll(twice);
        return once;
    }

    @Override
    public Cell initial() {
        return Cell.ABSENT;
    }

    @Override
    public Optional<Cell> step(Cell cell, Operation operation) {
        return switch (operation.invocation()) {
            case Invocation.Get get ->
                    shows(cell, operation) ? Optional.of(cell) : Optional.empty();
            case Invocation.Put put -> Optional.of(stored(operation, put.value()));
            case Invocation.Delete delete -> delete(cell, operation);
            case Invocation.PutIf putIf -> putIf(cell, operation, putIf);
            default -> throw new IllegalArgumentException("not of a register: " + operation);
        };
    }

    private static boolean agree(long one, long other) {
        return one == other || one == 0 || other == 0;
    }

    private boolean shows(Cell cell, Operation get) {
        if (!(get.outcome() instanceof Outcome.Ok(Response response, long revision))) return true;
        return switch (response) {
            case Response.Absent absent -> !cell.exists();
            case Response.Found(String value, long modRevision) ->
                    cell.exists()
                            && cell.value().equals(value)
                            && (!goesByRevisions || agree(cell.modRevision(), modRevision));
            default -> false;
        };
    }

    private Cell stored(Operation operation, String value) {
        if (!goesByRevisions) return Cell.of(value, 0);
        long reported = operation.revision();
        return Cell.of(value, reported != 0 ? reported : revisions.getOrDefault(value, 0L));
    }

    private static Optional<Cell> delete(Cell cell, Operation operation) {
        if (!(operation.outcome() instanceof Outcome.Ok ok)) return Optional.of(Cell.ABSENT);
        boolean saysItWasThere = ok.response() instanceof Response.Deleted;
        return saysItWasThere == cell.exists() ? Optional.of(Cell.ABSENT) : Optional.empty();
    }

    private Optional<Cell> putIf(Cell cell, Operation operation, Invocation.PutIf putIf) {
        boolean mayHold = mayHold(putIf.condition(), cell);
        if (operation.outcome() instanceof Outcome.Ok(Response.NotStored _, _)) {
            return mustHold(putIf.condition(), cell) ? Optional.empty() : Optional.of(cell);
        }
        return mayHold ? Optional.of(stored(operation, putIf.value())) : Optional.empty();
    }

    private boolean mayHold(Condition condition, Cell cell) {
        return switch (condition) {
            case Condition.IsAbsent absent -> !cell.exists();
            case Condition.HasValue(String value) -> cell.exists() && cell.value().equals(value);
            case Condition.HasRevision(long modRevision) -> {
                if (!goesByRevisions) {
                    throw new IllegalArgumentException("a register of values knows no revisions");
                }
                yield cell.exists() && agree(cell.modRevision(), modRevision);
            }
        };
    }

    private boolean mustHold(Condition condition, Cell cell) {
        boolean isUncertain =
                condition instanceof Condition.HasRevision
                        && cell.exists()
                        && cell.modRevision() == 0;
        return !isUncertain && mayHold(condition, cell);
    }

    @Override
    public Optional<String> name(Cell cell) {
        return cell.exists() && writtenOnce.contains(cell.value())
                ? Optional.of(cell.value())
                : Optional.empty();
    }

    @Override
    public Optional<String> nameNeeded(Operation operation) {
        return found(operation).map(Response.Found::value).filter(writtenOnce::contains);
    }

    @Override
    public Optional<String> mark(Operation operation) {
        return operation.invocation().writtenValue();
    }

    @Override
    public List<String> marksSeen(Operation operation) {
        return found(operation).map(Response.Found::value).stream().toList();
    }

    /**
     * Whether a write is undetectable if no read returned its value. That holds only if all
     * operations are gets and puts. A delete or a conditional put can reveal that an earlier write
     * took effect, without returning that write's value.
     */
    @Override
    public boolean isUnseenWithoutTrace(List<Operation> operations) {
        return operations.stream()
                .filter(operation -> !operation.isFail())
                .map(Operation::invocation)
                .allMatch(it -> it instanceof Invocation.Get || it instanceof Invocation.Put);
    }
}
