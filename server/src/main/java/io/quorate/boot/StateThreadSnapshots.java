package io.quorate.boot;

import io.quorate.adapter.file.StateThread;
import io.quorate.api.grpc.SnapshotSource;
import io.quorate.core.Bytes;

import java.util.Optional;
import java.util.function.Consumer;

/** Takes and reads snapshots for clients, on the group's background state thread. */
record StateThreadSnapshots(StateThread states) implements SnapshotSource {

    @Override
    public void take(Consumer<Result> callback) {
        states.submit(
                SnapshotSource::takeFrom,
                result -> callback.accept(result.orElse(NotTaken.FAILED)));
    }

    @Override
    public void read(
            Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> callback) {
        states.submit(
                directories -> directories.read(snapshot, file, offset, length),
                read -> callback.accept(read.flatMap(one -> one)));
    }

    @Override
    public void release(Bytes snapshot) {
        states.work().release(snapshot);
    }
}
