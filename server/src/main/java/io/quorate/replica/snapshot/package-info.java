/**
 * Snapshot transfer: sends the state itself to a member whose log is too short. A snapshot is a
 * copy of the state machine's files at one moment. Files are named by their content, sent in
 * chunks, and installed atomically.
 *
 * <p>{@link io.quorate.replica.snapshot.SnapshotSender} and {@link
 * io.quorate.replica.snapshot.SnapshotReceiver} are the two sides, driven by a replica's turns.
 * {@code StateDirectories} in {@code replica.storage} keeps the states on disk, and {@link
 * io.quorate.replica.snapshot.SnapshotPort} lets a replica use it without waiting. This package
 * knows no engine, no database, no thread and no clock. A committed state is the same everywhere,
 * so any member can send it to any other.
 *
 * <p>Start reading at {@link io.quorate.replica.snapshot.SnapshotMessage}. {@code
 * docs/operators/snapshots.md} describes the whole.
 */
package io.quorate.replica.snapshot;
