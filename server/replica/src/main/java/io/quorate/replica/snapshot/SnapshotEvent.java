package io.quorate.replica.snapshot;

import io.quorate.core.NodeId;

/** A snapshot event for the operator. Sizes count the snapshot's files; times are in ns. */
public sealed interface SnapshotEvent {

    record Taken(long index, long bytes, int files) implements SnapshotEvent {}

    /** This node could not take a snapshot, most likely because the disk has no space. */
    record NotTaken() implements SnapshotEvent {}

    record SendingBegan(NodeId to, long index, long bytes) implements SnapshotEvent {}

    /** A member now has the snapshot. {@code bytesSent} excludes the files that it already had. */
    record Sent(NodeId to, long index, long bytesSent, long nanos) implements SnapshotEvent {}

    /** A member did not get the snapshot. */
    record NotSent(NodeId to, String why) implements SnapshotEvent {}

    /** This node began to receive a snapshot from another one. */
    record ReceivingBegan(NodeId from, long index, long bytes, long bytesHeld)
            implements SnapshotEvent {}

    /** A file arrived corrupt. This node requests it again. */
    record CorruptFile(NodeId from, String file) implements SnapshotEvent {}

    /** This node installed the snapshot as its state. */
    record Installed(NodeId from, long index, long bytes, long nanos) implements SnapshotEvent {}

    /** This node aborted an incoming snapshot. */
    record NotInstalled(NodeId from, String why) implements SnapshotEvent {}
}
