package io.quorate.replica.read;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineView;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

import java.util.Optional;
import java.util.function.Consumer;

/** Serves reads of a replica's state, and tracks the term and revision that responses report. */
public final class ReadServer {

    private final EngineView engine;
    private final KeyValueMachine state;
    private final Consumer<ReadBarrier> toLeader;
    private ReplicaPosition position;

    public ReadServer(EngineView engine, KeyValueMachine state, Consumer<ReadBarrier> toLeader) {
        this.engine = engine;
        this.toLeader = toLeader;
        this.state = state;
        this.position = ReplicaPosition.of(engine.round(), state);
    }

    /** The replica's current position. The object is cached until the position changes. */
    public ReplicaPosition position() {
        long round = engine.round();
        if (!position.isAt(round, state)) position = ReplicaPosition.of(round, state);
        return position;
    }

    void serve(ReadCallback callback, ReplicaPosition at) {
        try {
            callback.serve(state, at);
        } catch (StoreDamagedException damaged) {
            callback.failed(new Failure.StateCorrupt());
        }
    }

    /** The leader, if it is another member: a hint for the reads that this replica cannot serve. */
    Optional<NodeId> leader() {
        return engine.leads() ? Optional.empty() : engine.leader();
    }

    /** Whether the group never had a revision. A client then has it from a history that is lost. */
    boolean hasSkipped(long revision) {
        return state.jumps().readableFrom(revision) != revision;
    }

    boolean hasLocks() {
        return state.txns().hasLocks();
    }

    /** Whether a prepared transaction writes any of these keys. */
    boolean isLocked(KeySpan keys) {
        return state.txns().blocksRead(keys);
    }

    void sendToLeader(ReadBarrier barrier) {
        toLeader.accept(barrier);
    }
}
