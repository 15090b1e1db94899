package io.quorate.api.admin;

import io.quorate.core.Bytes;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.storage.SnapshotContents;
import io.quorate.replica.storage.StateDirectories;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes and reads snapshots of this node's state. The callbacks run on another thread. */
public interface SnapshotSource {

    sealed interface Result {}

    record Taken(Manifest manifest, SnapshotContents contents) implements Result {}

    /** The snapshot failed the integrity check that a restore would run, and was deleted. */
    record Damaged(String why) implements Result {}

    enum NotTaken implements Result {
        /** There is nothing to snapshot, because the member has not applied any log entry. */
        NO_STATE,
        NO_SPACE,
        /** The disk or the store reported an error. The server's log has the details. */
        FAILED
    }

    /**
     * Takes a snapshot of the node's current data, and checks the snapshot for corruption. Call
     * this only on the thread that owns {@code shelf}.
     */
    static Result takeFrom(StateDirectories shelf) throws IOException {
        Optional<Manifest> manifest = shelf.takeSnapshot();
        if (manifest.isPresent()) {
            Optional<String> why = shelf.releaseIfCorrupt(manifest.get());
            return why.isPresent()
                    ? new Damaged(why.get())
                    : new Taken(manifest.get(), shelf.contentsOf(manifest.get()));
        }
        boolean isEmpty = shelf.flush() && shelf.durableApplied().index() == 0;
        return isEmpty ? NotTaken.NO_STATE : NotTaken.NO_SPACE;
    }

    void take(Consumer<Result> then);

    /** Reads from a snapshot. The result is empty if the snapshot is missing or unreadable. */
    void read(Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> then);

    void release(Bytes snapshot);
}
