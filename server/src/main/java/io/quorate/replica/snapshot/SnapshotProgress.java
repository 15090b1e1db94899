package io.quorate.replica.snapshot;

import io.quorate.core.NodeId;

/**
 * The progress of a snapshot on its way.
 *
 * @param peer the member at the other end
 * @param bytes the size of all files; 0 while it is being taken
 * @param bytesDone the bytes that were sent; or those that are here, including earlier ones
 */
public record SnapshotProgress(NodeId peer, long bytes, long bytesDone) {}
