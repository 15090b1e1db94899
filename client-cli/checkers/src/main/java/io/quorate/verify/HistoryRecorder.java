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

    private final List<Operation> operations = new ArrayList<>();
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
        int id = operations.size();
        Integer other = outstanding.put(client, id);
        if (other != null) {
            throw new IllegalStateException(
                    "client " + client + " asks for " + invocation + " while #" + other + " lasts");
        }
        operations.add(
                Operation.begun(id, client, session, sequence, invocation, events++, nowNanos));
        return id;
    }

    /**
     * Records the outcome of an operation. An operation without this call has an unknown outcome.
     *
     * @throws IllegalStateException if it has ended already
     */
    public synchronized void completed(long nowNanos, int id, Outcome outcome) {
        int client = operations.get(id).client();
        if (!outstanding.remove(client, id)) {
            throw new IllegalStateException("#" + id + " of client " + client + " ended before");
        }
        operations.set(id, operations.get(id).ended(events++, nowNanos, outcome));
    }

    /** The next event number, for an event that is not an operation, such as a session merge. */
    public synchronized long mark() {
        return events++;
    }

    /** The history so far. */
    public synchronized History history() {
        return new History(operations);
    }
}
