package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;

import java.util.Set;
import java.util.TreeSet;

/** Tracks whether a node's disk is corrupt. */
public final class DiskCorruption {

    private final NodeId node;
    private Set<GroupId> holes = new TreeSet<>();
    private boolean isUnnoticed;
    private boolean wasCorrupt;

    DiskCorruption(NodeId node) {
        this.node = node;
    }

    /** Bytes on the disk are not any more what was written; the node may refuse it from now on. */
    public void markCorrupt() {
        isUnnoticed = true;
        wasCorrupt = true;
    }

    /**
     * A process has opened the journal, and its groups have found these holes. Damage that took
     * nothing is none.
     */
    void recovered(Set<GroupId> withHoles) {
        if (!withHoles.isEmpty()) requireInjected("holes in " + withHoles);
        holes = new TreeSet<>(withHoles);
        isUnnoticed = false;
    }

    /** What the node had lost of a group is made good, or the group has ended. */
    public void repaired(GroupId group) {
        holes.remove(group);
    }

    /** Whether it is there and not repaired. */
    boolean isCorrupt() {
        return isUnnoticed || !holes.isEmpty();
    }

    void requireInjected(String found) {
        InvariantViolation.require(
                wasCorrupt,
                "%s takes a journal for damaged that is as it was written: %s",
                node,
                found);
    }
}
