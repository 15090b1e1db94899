package io.quorate.boot;

import io.quorate.api.admin.SnapshotSource;
import io.quorate.core.Bytes;
import io.quorate.replica.storage.StateWorker;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Takes and reads snapshots for clients, on the group's background state thread. Thread-safe. */
final class StateThreadSnapshots implements SnapshotSource {

    private final StateWorker worker;

    /** How many snapshots are being taken, or were taken and not released. */
    private final AtomicInteger inUse = new AtomicInteger();

    StateThreadSnapshots(StateWorker worker) {
        this.worker = worker;
    }

    /** Whether a backup still needs the replica's files and its state thread. */
    boolean isInUse() {
        return inUse.get() > 0;
    }

    @Override
    public void take(Consumer<Result> callback) {
        inUse.incrementAndGet();
        worker.submit(
                SnapshotSource::takeFrom,
                result -> {
                    Result taken = result.orElse(NotTaken.FAILED);
                    if (!(taken instanceof Taken)) inUse.decrementAndGet();
                    callback.accept(taken);
                });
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
        inUse.decrementAndGet();
    }
}
