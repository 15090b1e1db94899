package io.quorate.replica.watch;

import io.quorate.core.access.Access;

/** Why this node ended a watch. */
public sealed interface WatchEnd {

    /** The watch needs revision {@code from}, but the first one left is {@code compacted}. */
    record Compacted(long from, long compacted) implements WatchEnd {}

    /** The keyspace was deleted, with its history. */
    record KeyspaceDeleted() implements WatchEnd {}

    /** This node has had no leader for a while. Another node may have newer changes. */
    record NoLeader() implements WatchEnd {}

    /** This node has reached its limit of watches. */
    record TooMany() implements WatchEnd {}

    /** This node's state is corrupt. Use another node. */
    record Corrupt() implements WatchEnd {}

    /** The watch's user has lost the permission, or its credential is no longer valid. */
    record Forbidden(Access why) implements WatchEnd {}

    record Stopping() implements WatchEnd {}
}
