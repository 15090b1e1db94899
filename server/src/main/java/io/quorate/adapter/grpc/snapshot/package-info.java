/**
 * Translates the messages of {@code replica.snapshot} to {@code quorate.peer.v1} and back, for
 * every consensus engine, and refuses malformed messages. Start reading at {@link
 * io.quorate.adapter.grpc.snapshot.SnapshotCodec}.
 */
package io.quorate.adapter.grpc.snapshot;
