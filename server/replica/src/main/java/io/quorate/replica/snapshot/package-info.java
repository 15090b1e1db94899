/**
 * Snapshot transfer: sends the state itself to a member whose log is too short. A snapshot is a
 * copy of the state machine's files at one moment. Files are named by their content hash, sent in
 * chunks, and installed atomically.
 *
 * <p>{@link io.quorate.replica.snapshot.SnapshotSender} and {@link
 * io.quorate.replica.snapshot.SnapshotReceiver} are the two sides. A replica's event loop drives
 * them. {@code StateDirectories} in {@code replica.storage} keeps the states on disk, and a replica
 * reaches it without blocking through {@link io.quorate.replica.snapshot.SnapshotPort}. This
 * package depends on no consensus engine, database, thread or clock. A committed state is the same
 * everywhere, so any member can send it to any other.
 *
 * <p>Start reading at {@link io.quorate.replica.snapshot.SnapshotMessage}. {@code
 * docs/internals/state-transfer.md} gives an overview.
 */
package io.quorate.replica.snapshot;
