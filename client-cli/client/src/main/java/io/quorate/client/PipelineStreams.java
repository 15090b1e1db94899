package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;

import java.util.HashMap;
import java.util.Map;

/**
 * The stream of a {@link Pipeline}, and its successors if the keyspace is recreated in another
 * group. Thread-safe.
 */
final class PipelineStreams {

    private final Map<Integer, BatchStream> pipes = new HashMap<>();
    private final Map<Integer, Long> lastTurns = new HashMap<>();
    private boolean isClosed;

    /**
     * The stream to an operation's group.
     *
     * @throws KvException if the operation would be out of order, because a later one has already
     *     been routed to that group
     */
    synchronized BatchStream of(GroupLeg leg) {
        if (isClosed) throw KvException.notDone(Reason.CANCELLED, "the pipeline is closed");
        int group = leg.group().number();
        if (lastTurns.merge(group, leg.turn(), Math::max) > leg.turn()) {
            throw KvException.notDone(Reason.KEYSPACE_NOT_FOUND, "the keyspace was deleted");
        }
        if (!pipes.containsKey(group)) {
            pipes.values().removeIf(pipe -> pipe.group().hasEnded());
            lastTurns.keySet().removeIf(number -> number != group && !pipes.containsKey(number));
        }
        return pipes.computeIfAbsent(
                group, number -> new BatchStream(leg.group(), CallKind.LINEARIZABLE_READ));
    }

    /** Closes all streams. Must be called on the event loop. */
    synchronized void close() {
        isClosed = true;
        pipes.values().forEach(BatchStream::close);
    }
}
