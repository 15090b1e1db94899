package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;

import java.util.function.Supplier;

/**
 * Totals over all consensus groups, and gauges for the least healthy and the largest ones. Safe to
 * share between threads.
 */
public final class GroupMetrics {

    private final Counter leaderChanges;
    private final Counter applied;

    GroupMetrics(Meters meters, GaugeTables tables, Supplier<NodeStats> stats) {
        leaderChanges =
                meters.counter("quorate.groups.leader.changes", "New leaders seen, in all groups");
        applied =
                meters.counter("quorate.groups.entries.applied", "Entries applied, in all groups");
        meters.gauge(
                "quorate.groups.held", "Groups on this node", () -> stats.get().groups().size());
        meters.gauge(
                "quorate.groups.led",
                "Groups that this node leads",
                () -> stats.get().count(GroupSample::leads));
        meters.gauge(
                "quorate.groups.leaderless",
                "Groups of which this node knows no leader",
                () -> stats.get().count(group -> !group.hasLeader()));
        tables.of("quorate.group.", () -> stats.get().topGroups(), GroupMetrics::labels)
                .flag("is.leader", "1 if this node leads the group", GroupSample::leads)
                .flag("has.leader", "1 if this node knows its leader", GroupSample::hasLeader)
                .flag(
                        "healthy",
                        "1 if nothing is wrong with it",
                        group -> group.health() == GroupSample.Health.HEALTHY)
                .gauge("term", "Term or ballot round", group -> group.replica().engine().round())
                .gauge("revision", "Its store's revision", group -> group.replica().revision())
                .gauge(
                        "lag.entries",
                        "Committed, and not applied here or missing on a follower",
                        GroupSample::lagEntries)
                .gauge(
                        "store.bytes",
                        "Its store's files and unflushed rows",
                        GroupSample::storeBytes);
    }

    private static Tags labels(GroupSample group) {
        return Tags.of("group", Integer.toString(group.id().value()), "keyspace", group.keyspace());
    }

    /** Counts a leader change that this node has seen in any group. */
    void leaderChanged() {
        leaderChanges.increment();
    }

    /** Some group has applied entries. */
    public void applied(int entries) {
        applied.increment(entries);
    }
}
