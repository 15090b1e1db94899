package io.quorate.replica;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Bearings;
import io.quorate.core.state.KeyValueMachine;

import java.util.Optional;

/** Serves a replica's state to readers, and tracks the position that responses carry. */
final class Serving implements Reads.Server {

    private final Bearings bearings;
    private final KeyValueMachine state;
    private Standing standing;

    Serving(Bearings bearings, KeyValueMachine state) {
        this.bearings = bearings;
        this.state = state;
        this.standing = Standing.of(bearings.round(), state);
    }

    /** The same object is returned until the position changes. */
    @Override
    public Standing standing() {
        long round = bearings.round();
        if (!standing.isAt(round, state)) standing = Standing.of(round, state);
        return standing;
    }

    @Override
    public void serve(ReadAnswer answer, Standing shown) {
        answer.serve(state, shown);
    }

    @Override
    public Optional<NodeId> leader() {
        return bearings.leads() ? Optional.empty() : bearings.leader();
    }
}
