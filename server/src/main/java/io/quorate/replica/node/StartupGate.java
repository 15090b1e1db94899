package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The readiness gate: opens once after a start, when the node has caught up in every group and ring
 * that can serve. Until then the next member of a rolling restart must not stop. It never closes
 * again, so that one troubled group does not take all members out of a load balancer.
 */
public final class StartupGate {

    /** How long a group or ring may seem unable to serve: longer than connecting and electing. */
    static final long UNAVAILABLE_NANOS = 10_000_000_000L;

    /** How far this node is in one group or ring. */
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
     * Takes the progress in group 1 and in all that the directory names. The gate opens only after
     * group 1 has caught up, because an older directory may lack some.
     */
    public void update(long nowNanos, SortedMap<GroupId, Progress> all) {
        if (isOpen) return;
        // With the majority, the other groups have a new chance to elect.
        if (all.get(GroupId.FIRST) == Progress.CAUGHT_UP && caughtUp.add(GroupId.FIRST)) {
            unavailableSinceNanos.clear();
        }
        awaited = new TreeSet<>();
        all.forEach(
                (group, progress) -> {
                    if (isAwaited(nowNanos, group, progress)) awaited.add(group);
                });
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

    /** What the node still waits for. Without a majority it may be empty before the gate opens. */
    public SortedSet<GroupId> awaited() {
        return Collections.unmodifiableSortedSet(awaited);
    }
}
