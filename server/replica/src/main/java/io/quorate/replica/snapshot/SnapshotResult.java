package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;
import io.quorate.core.store.Store;

import java.util.List;
import java.util.Optional;

/** The result of a call of {@link SnapshotPort}. */
public sealed interface SnapshotResult {

    /** A snapshot was taken; empty if there is no space for one. */
    record Taken(Optional<Manifest> manifest) implements SnapshotResult {}

    /** A chunk read has ended. The content is empty if the snapshot is missing or unreadable. */
    record Read(long ticket, Optional<Bytes> content) implements SnapshotResult {}

    /** The disk is ready for chunks. {@code received} counts each file's bytes already here. */
    record Begun(Bytes snapshot, List<Long> received) implements SnapshotResult {}

    /**
     * A chunk was written. This node now has {@code received} bytes of the file; 0 if the file was
     * complete but corrupt.
     */
    record Written(Bytes snapshot, int file, long received) implements SnapshotResult {}

    /** All files have arrived and were checked. {@code why} says what is wrong, if anything. */
    record Finished(Bytes snapshot, Optional<String> why) implements SnapshotResult {}

    record NoSpace(Bytes snapshot, String why) implements SnapshotResult {}

    /** The disk failed to store the incoming snapshot, for another reason than lack of space. */
    record Failed(Bytes snapshot, String why) implements SnapshotResult {}

    /** The snapshot is now the live state, which a restart will open. */
    record Installed(Store store) implements SnapshotResult {}
}
