package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;

/**
 * The snapshot operations on disk, as a replica uses them. Each call returns at once. The work runs
 * in the order of the calls, and a {@link SnapshotResult} brings the result later, so a replica
 * never waits for a disk.
 */
public interface SnapshotPort {

    /** The index of the snapshot from which the state at startup was installed; 0 if none. */
    long initialSnapshotIndex();

    /** Takes a snapshot of the state; answered by {@code Taken}. */
    void take();

    /**
     * Reads a chunk of a snapshot that this node took. The result arrives as a {@code
     * SnapshotResult.Read}.
     */
    void read(long ticket, SnapshotMessage.ChunkRequest chunk);

    /** Deletes a snapshot that this node took. */
    void release(Bytes snapshot);

    /** Prepares to receive a snapshot in place of any earlier one; answered by {@code Begun}. */
    void begin(Manifest manifest);

    /** Writes a received chunk, in order within each file; answered by {@code Written}. */
    void write(Bytes snapshot, int file, long offset, Bytes content);

    /** Checks the received snapshot and opens it as a state; answered by {@code Finished}. */
    void finish(Bytes snapshot);

    /**
     * Makes the finished snapshot the live state, which a restart will open; answered by {@code
     * Installed}. The old state stays open until {@link #retire}.
     */
    void install(Bytes snapshot);

    /** Closes and deletes the old state that an installed snapshot has replaced. */
    void retire();

    /** Deletes the received part of a snapshot. */
    void drop();
}
