package io.quorate.verify.session;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks session guarantees in O(n log n). All keys share one revision counter, so a guarantee
 * across keys is a comparison of two numbers. Operations with the same session number form a
 * session, and each client's operations without a number form another. "Before" means that one
 * operation completed before the other began.
 */
public final class SessionGuarantees {

    /** A step of the check, and its position in the history's order of events. */
    private record Event(long position, Runnable action) {}

    /** A session's read with the highest revision, and its write with the highest revision. */
    private static final class SessionState {

        private Optional<Operation> read = Optional.empty();
        private Optional<Operation> written = Optional.empty();

        void add(Operation operation) {
            if (operation.mayHaveWritten()) written = higher(written, Optional.of(operation));
            else read = higher(read, Optional.of(operation));
        }

        void add(SessionState other) {
            written = higher(written, other.written);
            read = higher(read, other.read);
        }

        private static Optional<Operation> higher(
                Optional<Operation> one, Optional<Operation> other) {
            if (one.isEmpty()) return other;
            if (other.isEmpty()) return one;
            return other.get().revision() > one.get().revision() ? other : one;
        }

        /** The session's latest write or latest read, whichever the guarantee is about. */
        Optional<Operation> floor(Guarantee guarantee) {
            return switch (guarantee) {
                case READ_YOUR_WRITES, MONOTONIC_WRITES -> written;
                case MONOTONIC_READS, WRITES_FOLLOW_READS -> read;
            };
        }
    }

    private final Map<String, SessionState> sessions = new TreeMap<>();
    private final Promises promises;
    private final List<Anomaly> anomalies = new ArrayList<>();
    private long checked;

    private SessionGuarantees(Promises promises) {
        this.promises = promises;
    }

    /** Checks these guarantees for all operations, regardless of the reads' consistency level. */
    public static Verdict check(History history, Set<Guarantee> guarantees) {
        return check(history, List.of(), Promises.ofAll(guarantees));
    }

    /**
     * Checks each operation against the session guarantees that {@code promises} gives it. A
     * session also inherits the earlier operations of any session that is merged into it.
     */
    public static Verdict check(History history, List<Merge> merges, Promises promises) {
        var checker = new SessionGuarantees(promises);
        List<Event> events = new ArrayList<>();
        for (Operation operation : history.operations()) {
            if (!operation.isOk()) continue;
            events.add(new Event(operation.invoked(), () -> checker.checkInvoked(operation)));
            Runnable remember = () -> checker.session(operation).add(operation);
            events.add(new Event(operation.completed(), remember));
        }
        for (Merge merge : merges) events.add(new Event(merge.event(), () -> checker.merge(merge)));
        events.sort(Comparator.comparingLong(Event::position));
        events.forEach(event -> event.action().run());
        return Verdict.of(checker.checked, checker.anomalies);
    }

    private void merge(Merge merge) {
        session("session " + merge.into()).add(session("session " + merge.from()));
    }

    private static String name(Operation operation) {
        return operation.session() == 0
                ? "client " + operation.client()
                : "session " + operation.session();
    }

    private SessionState session(Operation operation) {
        return session(name(operation));
    }

    private SessionState session(String name) {
        return sessions.computeIfAbsent(name, _ -> new SessionState());
    }

    private void checkInvoked(Operation operation) {
        checked++;
        for (Guarantee guarantee : Guarantee.values()) {
            if (!concerns(guarantee, operation)) continue;
            if (!promises.isPromised(operation, guarantee)) continue;
            Optional<Operation> before = session(operation).floor(guarantee);
            if (before.isEmpty() || comesAfter(operation, before.get().revision())) continue;
            String name = guarantee.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            String why = name(operation) + ": the second does not reflect the first";
            anomalies.add(new Anomaly(name, why, List.of(before.get(), operation)));
        }
    }

    private static boolean concerns(Guarantee guarantee, Operation operation) {
        return switch (guarantee) {
            case READ_YOUR_WRITES, MONOTONIC_READS -> !operation.mayHaveWritten();
            case MONOTONIC_WRITES, WRITES_FOLLOW_READS -> operation.mayHaveWritten();
        };
    }

    /**
     * Whether the operation comes after the revision {@code floor}. A write's revision must be
     * greater, because a write creates a new revision. A read's revision may also be equal.
     */
    private static boolean comesAfter(Operation operation, long floor) {
        return operation.mayHaveWritten()
                ? operation.revision() > floor
                : operation.revision() >= floor;
    }
}
