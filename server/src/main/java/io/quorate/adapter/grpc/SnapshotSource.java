package io.quorate.adapter.grpc;

import io.quorate.core.Bytes;
import io.quorate.core.directory.Home;
import io.quorate.replica.snapshot.Manifest;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes and reads snapshots of this node's state. Each answer arrives on another thread. */
public interface SnapshotSource {

    /**
     * @param homes those in its directory, which a backup must hold too
     */
    record Taken(Manifest manifest, List<Home> homes) {}

    /** Takes a snapshot. The result is empty if there is no room for it, or no state yet. */
    void take(Consumer<Optional<Taken>> then);

    /**
     * Reads from a snapshot. The result is empty if the snapshot does not exist or cannot be read.
     */
    void read(Bytes snapshot, int file, long offset, int length, Consumer<Optional<Bytes>> then);

    /** Releases a snapshot. */
    void release(Bytes snapshot);
}
