package io.quorate.client.internal.call;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.Failures.NotSentException;

import java.util.HashMap;
import java.util.Map;

/**
 * A pipeline's streams, one for each group. The pipeline needs a new stream if its keyspace is
 * recreated in another group. Thread-safe.
 */
public final class PipelineStreams {

    private final Map<Integer, BatchStream> pipes = new HashMap<>();
    private final Map<Integer, Long> lastTurns = new HashMap<>();
    private boolean isClosed;

    /**
     * The pipeline's stream to the group {@code to}.
     *
     * @param turn the operation's position in the order in which the client's calls were started
     * @throws NotSentException if an operation that was started later has already been sent to that
     *     group, so that this one would be out of order
     */
    public synchronized BatchStream of(GroupHandle to, long turn) {
        if (isClosed) throw new NotSentException(Reason.CANCELLED, "the pipeline is closed");
        int group = to.number;
        if (lastTurns.merge(group, turn, Math::max) > turn)
            throw new NotSentException(Reason.KEYSPACE_NOT_FOUND, "the keyspace was deleted");
        if (!pipes.containsKey(group)) {
            pipes.values().removeIf(pipe -> pipe.group.hasEnded());
            lastTurns.keySet().removeIf(number -> number != group && !pipes.containsKey(number));
        }
        return pipes.computeIfAbsent(
                group, number -> new BatchStream(to, CallKind.LINEARIZABLE_READ));
    }

    /** Closes all streams. Must be called on the event loop. */
    public synchronized void close() {
        isClosed = true;
        pipes.values().forEach(BatchStream::close);
    }
}
