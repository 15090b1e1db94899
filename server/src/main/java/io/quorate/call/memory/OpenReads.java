package io.quorate.call.memory;

import io.quorate.core.engine.GroupId;

/** Counts this node's open store snapshots and open sorted range reads. Thread-safe. */
public record OpenReads(SharedLimit views, SharedLimit sorts) {

    public OpenReads() {
        this(new SharedLimit(), new SharedLimit());
    }

    /** The counts for a new replica of a group. Group 1 may use the whole limits. */
    public OpenReads newShare(GroupId group) {
        return group.isFirst() ? this : new OpenReads(views.newShare(), sorts.newShare());
    }
}
