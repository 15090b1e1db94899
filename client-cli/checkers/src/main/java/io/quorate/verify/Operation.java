package io.quorate.verify;

import java.util.List;
import java.util.Optional;

/**
 * An invocation and its outcome: "an operation is a pair consisting of an invocation and the next
 * matching response" (Herlihy and Wing 1990, section 2).
 *
 * @param id its index among the history's invocations, from 0
 * @param client the client that sent it; a client has one operation outstanding at a time
 * @param session its session; 0 for none
 * @param sequence its number in the session; 0 for none
 * @param invoked when it began, as a position in the order of all events of the history
 * @param completed when its response came, as a position in the same order; {@link #NEVER} if the
 *     outcome is unknown, even after the client gave up
 * @param invokedNanos when it began, for display; the checkers use {@code invoked}
 * @param endedNanos when its client stopped waiting, for display; {@link #NEVER} if it never did
 */
public record Operation(
        int id,
        int client,
        long session,
        long sequence,
        Invocation invocation,
        long invoked,
        long completed,
        long invokedNanos,
        long endedNanos,
        Outcome outcome) {

    /** The position and timestamp of an event that has not happened. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Checks that the operation began before it ended. One with an unknown outcome has no end. */
    public Operation {
        if (completed <= invoked) {
            throw new IllegalArgumentException("operation " + id + " ended before it began");
        }
        if (outcome instanceof Outcome.Unknown && completed != NEVER) {
            throw new IllegalArgumentException("operation " + id + " is unknown, and ended");
        }
    }

    /** Creates an operation that is still in flight, and so has an unknown outcome. */
    static Operation begun(
            int id,
            int client,
            long session,
            long sequence,
            Invocation invocation,
            long event,
            long nanos) {
        var unknown = new Outcome.Unknown();
        return new Operation(
                id, client, session, sequence, invocation, event, NEVER, nanos, NEVER, unknown);
    }

    /** A copy of this operation that has ended, at position {@code event} of the history. */
    Operation ended(long event, long nanos, Outcome seen) {
        long end = seen instanceof Outcome.Unknown ? NEVER : event;
        return new Operation(
                id, client, session, sequence, invocation, invoked, end, invokedNanos, nanos, seen);
    }

    /** Whether this operation ended before the other began, so that it must take effect first. */
    public boolean precedes(Operation other) {
        return completed < other.invoked;
    }

    /** The response, if the operation succeeded. */
    public Optional<Response> response() {
        return outcome instanceof Outcome.Ok ok ? Optional.of(ok.response()) : Optional.empty();
    }

    /** The revision in its response; 0 if there is none. */
    public long revision() {
        return outcome instanceof Outcome.Ok(Response response, long revision) ? revision : 0;
    }

    /** Whether the operation is known to have succeeded. */
    public boolean isOk() {
        return outcome instanceof Outcome.Ok;
    }

    /** Whether the outcome is unknown. */
    public boolean isUnknown() {
        return outcome instanceof Outcome.Unknown;
    }

    /** Whether the operation certainly had no effect. */
    public boolean isFail() {
        return outcome instanceof Outcome.Fail;
    }

    /**
     * Whether the operation may have changed something: it is a write that did not fail, and its
     * condition, if it has one, was not found to be false.
     */
    public boolean mayHaveWritten() {
        return switch (outcome) {
            case Outcome.Fail fail -> false;
            case Outcome.Unknown unknown -> !invocation.isRead();
            case Outcome.Ok(Response response, long revision) -> wrote(invocation, response);
        };
    }

    private static boolean wrote(Invocation invocation, Response response) {
        if (invocation instanceof Invocation.Transaction(List<Invocation> steps)
                && response instanceof Response.Each(List<Response> responses)) {
            for (int i = 0; i < steps.size(); i++) {
                if (wrote(steps.get(i), responses.get(i))) return true;
            }
            return false;
        }
        return !invocation.isRead()
                && !(response instanceof Response.NotStored)
                && !(response instanceof Response.Absent);
    }

    /**
     * This operation as it looked at an earlier point in the history, the event numbered {@code
     * event}. Its outcome is unknown if its response came later.
     */
    public Operation asOf(long event) {
        return completed <= event ? this : ended(event, endedNanos, new Outcome.Unknown());
    }

    /** One line for people: the client, the time, the request and its outcome. */
    @Override
    public String toString() {
        return "#" + id + " " + OperationDescriptions.of(this);
    }
}
