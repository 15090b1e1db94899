package io.quorate.replica.api;

import io.quorate.core.engine.EngineStatus;
import io.quorate.replica.history.HistoryStatus;

/**
 * A replica's status at the end of an event loop iteration.
 *
 * @param revision the revision of its state machine
 * @param requestsInFlight client requests that wait for a response
 * @param history the progress of purging old history
 * @param inFlight waiting reads, open watches and snapshots in transfer
 */
public record ReplicaStatus(
        EngineStatus engine,
        long appliedIndex,
        long revision,
        int requestsInFlight,
        HistoryStatus history,
        InFlightStats inFlight) {}
