package io.quorate.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the operations of clients as they happen. The checkers rely on the order of these calls.
 * So call {@link #invoked} before the request leaves, and {@link #completed} after its response has
 * arrived. Thread-safe.
 */
public final class HistoryRecorder {

    private record Invoked(
            int client,
            long session,
            long sequence,
            Invocation invocation,
            long event,
            long nanos) {}

    private record Ended(long event, long nanos, Outcome outcome) {}

    private final List<Invoked> invoked = new ArrayList<>();
    private final Map<Integer, Ended> ended = new TreeMap<>();
    private final Map<Integer, Integer> outstanding = new TreeMap<>();
    private long events;

    /** Records that a client outside any session is about to send a request. */
    public int invoked(long nowNanos, int client, Invocation invocation) {
        return invoked(nowNanos, client, 0, 0, invocation);
    }

    /**
     * Records that a client is about to send a request.
     *
     * @param session the request's session; 0 for none
     * @param sequence its number in the session; 0 for none
     * @return the operation's id
     * @throws IllegalStateException if the client has another operation outstanding
     */
    public synchronized int invoked(
            long nowNanos, int client, long session, long sequence, Invocation invocation) {
        int id = invoked.size();
        Integer other = outstanding.put(client, id);
        if (other != null) {
            throw new IllegalStateException(
                    "client " + client + " asks for " + invocation + " while #" + other + " lasts");
        }
        invoked.add(new Invoked(client, session, sequence, invocation, events++, nowNanos));
        return id;
    }

    /**
     * Records the outcome of an operation. An operation without this call has an unknown outcome.
     *
     * @throws IllegalStateException if it has ended already
     */
    public synchronized void completed(long nowNanos, int id, Outcome outcome) {
        int client = invoked.get(id).client();
        if (!outstanding.remove(client, id)) {
            throw new IllegalStateException("#" + id + " of client " + client + " ended before");
        }
        ended.put(id, new Ended(events++, nowNanos, outcome));
    }

    /** Reserves a position in the order of all events, for an event that is no operation. */
    public synchronized long mark() {
        return events++;
    }

    /** The history so far. */
    public synchronized History history() {
        List<Operation> operations = new ArrayList<>(invoked.size());
        for (int id = 0; id < invoked.size(); id++) operations.add(operation(id));
        return new History(operations);
    }

    private Operation operation(int id) {
        Invoked begun = invoked.get(id);
        Ended end =
                ended.getOrDefault(
                        id, new Ended(Operation.NEVER, Operation.NEVER, new Outcome.Unknown()));
        boolean isKnown = !(end.outcome() instanceof Outcome.Unknown);
        return new Operation(
                id,
                begun.client(),
                begun.session(),
                begun.sequence(),
                begun.invocation(),
                begun.event(),
                isKnown ? end.event() : Operation.NEVER,
                begun.nanos(),
                end.nanos(),
                end.outcome());
    }
}
