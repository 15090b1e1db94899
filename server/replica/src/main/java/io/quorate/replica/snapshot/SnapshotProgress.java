package io.quorate.replica.snapshot;

import io.quorate.core.NodeId;

/**
 * The progress of a snapshot transfer to or from a peer.
 *
 * @param bytes the size of all files; 0 while the snapshot is being taken
 * @param bytesDone on the sender, the bytes sent; on the receiver, the bytes on disk, including
 *     reused ones
 */
public record SnapshotProgress(NodeId peer, long bytes, long bytesDone) {}
