package io.quorate.boot;

import io.quorate.api.grpc.SnapshotSource;
import io.quorate.core.Bytes;
import io.quorate.replica.storage.StateWorker;

import java.util.Optional;
import java.util.function.Consumer;

/** Takes and reads snapshots for clients, on the group's background state thread. */
record StateThreadSnapshots(StateWorker worker) implements SnapshotSource {

    @Override
    public void take(Consumer<Result> callback) {
        worker.submit(
                SnapshotSource::takeFrom,
                result -> callback.accept(result.orElse(NotTaken.FAILED)));
    }

    @Override
    public void read(
            Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> callback) {
        worker.submit(
                directories -> directories.read(snapshot, file, offset, length),
                read -> callback.accept(read.flatMap(one -> one)));
    }

    @Override
    public void release(Bytes snapshot) {
        worker.release(snapshot);
    }
}
