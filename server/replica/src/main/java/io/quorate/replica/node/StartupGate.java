package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The readiness gate: opens once after startup, when the node has caught up in every available
 * group and ring. A rolling restart must wait for it before stopping the next member. It never
 * closes again, so that one failing group does not take all members out of a load balancer.
 */
public final class StartupGate {

    /**
     * The longest that an unavailable group or ring keeps a starting node from being ready. It is
     * long enough to connect and elect a leader.
     */
    static final long UNAVAILABLE_NANOS = 10_000_000_000L;

    /** This node's catch-up progress in one group or ring. */
    public enum Progress {
        CAUGHT_UP,
        BEHIND,
        /** There is no peer to catch up with, or catching up is impossible. */
        UNAVAILABLE
    }

    private final SortedSet<GroupId> caughtUp = new TreeSet<>();
    private final SortedMap<GroupId, Long> unavailableSinceNanos = new TreeMap<>();
    private SortedSet<GroupId> awaited = new TreeSet<>(Collections.singleton(GroupId.FIRST));
    private boolean isOpen;

    /**
     * Updates the catch-up progress of all groups and rings. The node becomes ready only after
     * group 1 has caught up: group 1 stores the list of groups, which may be incomplete until then.
     */
    public void update(long nowNanos, SortedMap<GroupId, Progress> all) {
        if (isOpen) return;
        // Group 1 has just caught up, so a majority of nodes is up. The other groups
        // could not elect leaders without that majority, so restart their timeouts.
        if (all.get(GroupId.FIRST) == Progress.CAUGHT_UP && caughtUp.add(GroupId.FIRST)) {
            unavailableSinceNanos.clear();
        }
        awaited = new TreeSet<>();
        for (GroupId group : all.keySet()) {
            if (isAwaited(nowNanos, group, all.get(group))) awaited.add(group);
        }
        isOpen = awaited.isEmpty() && caughtUp.contains(GroupId.FIRST);
    }

    private boolean isAwaited(long nowNanos, GroupId group, Progress progress) {
        if (progress == Progress.CAUGHT_UP) caughtUp.add(group);
        if (caughtUp.contains(group)) return false;
        if (progress == Progress.BEHIND) {
            unavailableSinceNanos.remove(group);
            return true;
        }
        long sinceNanos = unavailableSinceNanos.computeIfAbsent(group, _ -> nowNanos);
        return nowNanos - sinceNanos < UNAVAILABLE_NANOS;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /**
     * The groups in which this node must still catch up before it reports ready. While group 1 has
     * no majority, the set may be empty although the node is not ready.
     */
    public SortedSet<GroupId> awaited() {
        return Collections.unmodifiableSortedSet(awaited);
    }
}
