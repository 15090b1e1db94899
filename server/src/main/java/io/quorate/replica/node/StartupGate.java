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

    /** How long the gate waits for an unavailable group or ring: enough to connect and elect. */
    static final long UNAVAILABLE_NANOS = 10_000_000_000L;

    /** This node's catch-up progress in one group or ring. */
    public enum Progress {
        CAUGHT_UP,
        BEHIND,
        /** There is nobody to catch up with, or no way to do it. */
        UNAVAILABLE
    }

    private final SortedSet<GroupId> caughtUp = new TreeSet<>();
    private final SortedMap<GroupId, Long> unavailableSinceNanos = new TreeMap<>();
    private SortedSet<GroupId> awaited = new TreeSet<>(Collections.singleton(GroupId.FIRST));
    private boolean isOpen;

    /**
     * Updates the progress of all groups and rings. The gate opens only after group 1 has caught
     * up, because until then the list of groups may be incomplete.
     */
    public void update(long nowNanos, SortedMap<GroupId, Progress> all) {
        if (isOpen) return;
        // Group 1 has just caught up, so a majority of nodes is up. Restart the wait for the
        // unavailable groups, which can only now elect their leaders.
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
     * The groups whose catch-up the gate waits for. Without a majority this set may be empty
     * although the gate is still closed.
     */
    public SortedSet<GroupId> awaited() {
        return Collections.unmodifiableSortedSet(awaited);
    }
}
