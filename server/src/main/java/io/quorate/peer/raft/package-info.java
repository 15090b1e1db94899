/**
 * Translates the messages of {@code core.raft} to {@code quorate.peer.v1} and back, and rejects
 * malformed messages. This package must not know connections, threads or how a message is handled.
 * Start reading at {@link io.quorate.peer.raft.RaftCodec}.
 */
package io.quorate.peer.raft;
