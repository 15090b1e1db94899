package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.adapter.grpc.SnapshotSource;
import io.quorate.core.Bytes;

import java.util.Optional;
import java.util.function.Consumer;

/** Takes and reads snapshots for clients, on the thread of the states. */
final class StateSnapshots implements SnapshotSource {

    private final StateThread states;

    StateSnapshots(StateThread states) {
        this.states = states;
    }

    @Override
    public void take(Consumer<Result> then) {
        states.ask(SnapshotSource::takeFrom, result -> then.accept(result.orElse(NotTaken.FAILED)));
    }

    @Override
    public void read(
            Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> then) {
        states.ask(
                shelf -> shelf.read(snapshot, file, offset, length),
                read -> then.accept(read.flatMap(one -> one)));
    }

    @Override
    public void release(Bytes snapshot) {
        states.work().release(snapshot);
    }
}
