package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;

import java.util.Set;
import java.util.TreeSet;

/** Tracks whether a node's disk is corrupt. */
final class Damage {

    private final NodeId node;
    private Set<GroupId> holes = new TreeSet<>();
    private boolean isUnnoticed;
    private boolean wasThere;

    Damage(NodeId node) {
        this.node = node;
    }

    /** Bytes on the disk are not any more what was written; the node may refuse it from now on. */
    void done() {
        isUnnoticed = true;
        wasThere = true;
    }

    /**
     * A process has opened the journal, and its groups have found these holes. Damage that took
     * nothing is none.
     */
    void recovered(Set<GroupId> withHoles) {
        if (!withHoles.isEmpty()) requireDone("holes in " + withHoles);
        holes = new TreeSet<>(withHoles);
        isUnnoticed = false;
    }

    /** What the node had lost of a group is made good, or the group has ended. */
    void mended(GroupId group) {
        holes.remove(group);
    }

    /** Whether it is there and not repaired. */
    boolean isThere() {
        return isUnnoticed || !holes.isEmpty();
    }

    void requireDone(String found) {
        InvariantViolation.require(
                wasThere,
                "%s takes a journal for damaged that is as it was written: %s",
                node,
                found);
    }
}
