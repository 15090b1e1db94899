package io.quorate.core.causal;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring.Seat;
import io.quorate.core.causal.Ring.Stage;
import io.quorate.core.placement.Zones;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Changes a quorum keyspace's N, R, W or replicas in steps, such that each step's read quorums
 * overlap the write quorums of the steps next to it. A step starts once all replicas know of the
 * previous step and have all earlier writes. So if R + W &gt; N holds before and after the change,
 * it holds throughout.
 */
public final class RingAlteration {

    private RingAlteration() {}

    /**
     * Starts changing a ring's quorums or replicas. Returns the same ring if it already has the
     * requested ones, or is already changing to them.
     */
    public static Ring begin(Ring ring, Ring.Target requested) {
        RingSettings now = ring.settings();
        RingSettings wanted = requested.settings();
        RingSettings goal = now.with(wanted.copies(), wanted.r(), wanted.w());
        var target = new Ring.Target(goal, requested.replicas());
        boolean isThere = goal.equals(now) && ring.replicas().containsAll(target.replicas());
        if (ring.target().map(target::equals).orElse(isThere)) return ring;

        // An unfinished earlier change may have added replicas that this request does not list.
        // Drop them, or else writes would wait for them even if they are dead.
        List<NodeId> dropped = ring.at(Stage.ADDED);
        dropped.removeAll(target.replicas());
        List<Seat> seats = restaged(retiring(ring, List.of()), dropped, Stage.ADDED, Stage.LEAVING);
        int copies = now.copies() - dropped.size();
        int w = Math.max(1, now.w() - dropped.size());
        RingSettings first = now.with(copies, Math.min(now.r(), copies), w);
        if (needsNoSteps(ring, first, goal)) first = goal;
        return next(ring, first, seats, Optional.of(target));
    }

    /** Whether R and W can change in a single step, which works even while a replica is down. */
    private static boolean needsNoSteps(Ring ring, RingSettings now, RingSettings goal) {
        boolean meetsBothWays =
                ring.target().isEmpty()
                        && now.readsMeetWritesOf(goal)
                        && goal.readsMeetWritesOf(now);
        return goal.copies() == now.copies() && (meetsBothWays || !goal.readsMeetWritesOf(goal));
    }

    /** The ring one step closer to its target settings; unchanged if that step must wait. */
    static Ring advance(Ring ring, Collection<NodeId> members, Zones zones) {
        boolean isSettled =
                !ring.isChangedBy(new RingChange.Follow(), members)
                        && ring.joining().isEmpty()
                        && ring.at(Stage.LEAVING).isEmpty();
        if (ring.target().isEmpty() || !isSettled) return ring;
        RingSettings now = ring.settings();
        RingSettings goal = ring.target().orElseThrow().settings();
        int needed = Math.max(ring.replicas().size(), goal.copies());
        if (now.copies() > needed) return withoutVacancies(ring, needed);
        List<NodeId> newcomers = newcomers(ring, members, zones);
        if (now.copies() + newcomers.size() < goal.copies()) return ring;
        return newcomers.isEmpty() ? narrow(ring) : widen(ring, newcomers);
    }

    private static Ring withoutVacancies(Ring ring, int copies) {
        RingSettings now = ring.settings();
        RingSettings fewer = now.with(copies, Math.min(now.r(), copies), Math.min(now.w(), copies));
        return next(ring, fewer, ring.seats(), ring.target());
    }

    private static List<NodeId> newcomers(Ring ring, Collection<NodeId> members, Zones zones) {
        Ring.Target target = ring.target().orElseThrow();
        List<NodeId> free = new ArrayList<>(members);
        free.removeAll(ring.holders());
        List<NodeId> all = new ArrayList<>(ring.replicas());
        target.replicas().stream().filter(free::contains).forEach(all::add);
        free.removeAll(all);
        all.addAll(ring.placement(zones).add(target.settings().copies(), all, free));
        return all.stream()
                .limit(RingSettings.COPIES_MAX_WHILE_ALTERED)
                .skip(ring.replicas().size())
                .limit(Dot.SEATS_MAX - ring.seats().size())
                .toList();
    }

    /**
     * Adds replicas. W grows by the number added, so that every write quorum still includes at
     * least as many of the old replicas as before.
     */
    private static Ring widen(Ring ring, List<NodeId> newcomers) {
        RingSettings now = ring.settings();
        List<Seat> seats = new ArrayList<>(ring.seats());
        newcomers.forEach(node -> seats.add(new Seat(node, Stage.ADDED)));
        int added = newcomers.size();
        RingSettings wider = now.with(now.copies() + added, now.r(), now.w() + added);
        return next(ring, wider, seats, ring.target());
    }

    /**
     * The ring after one more step toward its target configuration. The steps, in order, are: raise
     * R or W, lower R or W, remove surplus replicas, finish. Unneeded steps are skipped.
     */
    private static Ring narrow(Ring ring) {
        Ring.Target target = ring.target().orElseThrow();
        RingSettings now = ring.settings();
        RingSettings goal = target.settings();
        int surplus = now.copies() - goal.copies();
        RingSettings lowered = now.with(now.copies(), goal.r(), goal.w() + surplus);
        int r = Math.max(now.r(), lowered.r());
        RingSettings raised = now.with(now.copies(), r, Math.max(now.w(), lowered.w()));
        if (!raised.equals(now)) return next(ring, raised, ring.seats(), ring.target());
        List<NodeId> unwanted = ring.replicas();
        unwanted.removeAll(target.replicas());
        List<Seat> seats = retiring(ring, unwanted.stream().limit(surplus).toList());
        if (!lowered.equals(now) || !seats.equals(ring.seats()))
            return next(ring, lowered, seats, ring.target());
        if (surplus == 0) return next(ring, goal, seats, Optional.empty());
        List<Seat> leaving = restaged(seats, ring.replicas(), Stage.RETIRING, Stage.LEAVING);
        return next(ring, goal, leaving, ring.target());
    }

    /** The ring's replica slots, with exactly the given nodes marked as about to leave. */
    private static List<Seat> retiring(Ring ring, List<NodeId> nodes) {
        List<Seat> full = restaged(ring.seats(), ring.replicas(), Stage.RETIRING, Stage.FULL);
        return restaged(full, nodes, Stage.FULL, Stage.RETIRING);
    }

    private static List<Seat> restaged(List<Seat> seats, List<NodeId> nodes, Stage from, Stage to) {
        List<Seat> next = new ArrayList<>(seats);
        for (NodeId node : nodes)
            Collections.replaceAll(next, new Seat(node, from), new Seat(node, to));
        return next;
    }

    private static Ring next(
            Ring ring, RingSettings settings, List<Seat> seats, Optional<Ring.Target> target) {
        var firstCopies = OptionalInt.of(ring.founders());
        return new Ring(settings, ring.secret(), ring.version() + 1, seats, firstCopies, target);
    }
}
