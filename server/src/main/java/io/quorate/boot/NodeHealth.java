package io.quorate.boot;

import io.quorate.adapter.metrics.RingReading;
import io.quorate.core.directory.Home;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.ReplicaHealth;
import io.quorate.replica.node.Residents;
import io.quorate.replica.node.StartupGate;
import io.quorate.replica.node.StartupGate.Progress;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What is wrong with this node in any group or ring, for probes, status and the log. On the loop.
 */
final class NodeHealth {

    private static final Logger LOG = LoggerFactory.getLogger(NodeHealth.class);

    /** The minimum time between two checks of a starting node's progress. */
    private static final long CHECK_NANOS = 100_000_000;

    static final String DISK_HANGS = "the disk hangs";

    private final Hosting hosting;
    private final Supplier<Commons> node;
    private final StartupGate gate = new StartupGate();
    private long nowNanos;
    private long nextCheckNanos = Long.MIN_VALUE;
    private boolean wasDiskStalled;

    NodeHealth(Hosting hosting, Supplier<Commons> node) {
        this.hosting = hosting;
        this.node = node;
    }

    private Residents residents() {
        return node.get().loop().residents();
    }

    /** Any thread may call this. */
    boolean isDiskStalled() {
        return residents().isDiskStalled();
    }

    /** The loop calls this after each pass. */
    void check(long now) {
        nowNanos = now;
        if (wasDiskStalled != residents().isDiskStalled()) reportDisk();
        if (gate.isOpen() || now < nextCheckNanos) return;
        nextCheckNanos = now + CHECK_NANOS;
        updateGate(new TreeMap<>());
    }

    private void reportDisk() {
        wasDiskStalled = !wasDiskStalled;
        if (wasDiskStalled) {
            LOG.error("the disk hangs: the journal has made nothing durable for a second");
            node.get().happenings().add(Happenings.Kind.ALARM, "this node's disk hangs");
        } else {
            LOG.info("the disk no longer hangs");
        }
    }

    /** Group 1 has just served a linearizable read, so the directory is current. */
    void confirmFirstGroup() {
        if (gate.isOpen()) return;
        var known = new TreeMap<GroupId, Progress>();
        known.put(GroupId.FIRST, Progress.CAUGHT_UP);
        updateGate(known);
    }

    private void updateGate(SortedMap<GroupId, Progress> all) {
        all.computeIfAbsent(GroupId.FIRST, this::progress);
        for (Home home : hosting.directory().homes()) all.put(home.group(), progress(home.group()));
        gate.update(nowNanos, all);
        if (gate.isOpen()) LOG.info("caught up in every group and ring that can serve");
    }

    private Progress progress(GroupId group) {
        if (hosting.withoutFiles().contains(group)) return Progress.UNAVAILABLE;
        return hosting.find(group).map(Hosted::progress).orElse(Progress.BEHIND);
    }

    /** Why no client should be sent here, whatever group 1 can do; empty if nothing is known. */
    Optional<String> whyNotReady() {
        if (residents().isDiskStalled()) return Optional.of(DISK_HANGS);
        if (gate.awaited().isEmpty()) return Optional.empty();
        List<String> names = gate.awaited().stream().map(this::name).toList();
        return Optional.of("this node is catching up in " + String.join(", ", names));
    }

    /** Whether clients of some keyspace outside group 1 can be served here. */
    boolean servesOtherKeyspace() {
        if (residents().isRefusing() || whyNotReady().isPresent()) return false;
        return hosting.directory().homes().stream()
                .flatMap(home -> hosting.find(home.group()).stream())
                .anyMatch(Hosted::canServe);
    }

    /** The words that follow this member's name, one phrase for each problem. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (!residents().hasRoom()) problems.add(ReplicaHealth.DISK_FULL.predicate());
        if (residents().isDiskStalled()) problems.add(ReplicaHealth.DISK_STALLED.predicate());
        for (GroupId group : hosting.withoutFiles())
            problems.add("may open too few files for " + name(group));
        hosting.held(HostedGroup.class).forEach(group -> addProblems(group, problems));
        hosting.held(HostedRing.class).forEach(ring -> addProblems(ring.reading(), problems));
        for (GroupId group : gate.awaited()) {
            if (!group.isFirst()) problems.add(in(group, ReplicaHealth.BEHIND));
        }
        return problems.stream().distinct().toList();
    }

    private void addProblems(HostedGroup group, List<String> problems) {
        switch (group.health()) {
            case FIT, DISK_FULL, DISK_STALLED, STOPPING -> {}
            case DIVIDED, BEHIND, STORE_STALLED, CORRUPT ->
                    problems.add(in(group.served().id(), group.health()));
        }
    }

    private void addProblems(RingReading ring, List<String> problems) {
        Condition condition = ring.status().condition();
        if (condition == Condition.JOINING) problems.add(in(ring.id(), ReplicaHealth.BEHIND));
        if (condition == Condition.DAMAGED) problems.add(in(ring.id(), ReplicaHealth.CORRUPT));
        long up = ring.replicasUp(residents().dead());
        if (up >= ring.replicasNeeded()) return;
        problems.add(
                "reaches %d of the %d replicas that %s needs"
                        .formatted(up, ring.replicasNeeded(), name(ring.id())));
    }

    private String in(GroupId group, ReplicaHealth health) {
        return health.predicate() + (group.isFirst() ? "" : " in " + name(group));
    }

    private String name(GroupId group) {
        return hosting.directory()
                .find(group)
                .filter(home -> home.ring().isPresent())
                .map(home -> "keyspace " + home.keyspace().name())
                .orElse("group " + group.value());
    }
}
