package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;

import java.util.function.Supplier;

/** Sums over all consensus groups, and the groups that stand out. Safe to share between threads. */
public final class GroupMetrics {

    private final Counter leaderChanges;
    private final Counter applied;

    GroupMetrics(Meters meters, Tables tables, Supplier<Census> census) {
        leaderChanges =
                meters.counter("quorate.groups.leader.changes", "New leaders seen, in all groups");
        applied =
                meters.counter("quorate.groups.entries.applied", "Entries applied, in all groups");
        meters.gauge(
                "quorate.groups.held", "Groups on this node", () -> census.get().groups().size());
        meters.gauge(
                "quorate.groups.led",
                "Groups that this node leads",
                () -> census.get().count(GroupReading::leads));
        meters.gauge(
                "quorate.groups.leaderless",
                "Groups of which this node knows no leader",
                () -> census.get().count(group -> !group.hasLeader()));
        tables.of("quorate.group.", () -> census.get().standingOut(), GroupMetrics::labels)
                .flag("is.leader", "1 if this node leads the group", GroupReading::leads)
                .flag("has.leader", "1 if this node knows its leader", GroupReading::hasLeader)
                .flag(
                        "healthy",
                        "1 if nothing is wrong with it",
                        group -> group.health() == GroupReading.Health.HEALTHY)
                .gauge("term", "Term or ballot round", group -> group.replica().engine().round())
                .gauge("revision", "Its store's revision", group -> group.replica().revision())
                .gauge(
                        "lag.entries",
                        "Committed, and not applied here or missing on a follower",
                        GroupReading::lagEntries)
                .gauge("store.bytes", "Its store's files", GroupReading::storeBytes);
    }

    private static Tags labels(GroupReading group) {
        return Tags.of("group", Integer.toString(group.id().value()), "keyspace", group.keyspace());
    }

    /** This node knows another leader of some group. */
    void leaderChanged() {
        leaderChanges.increment();
    }

    /** Some group has applied entries. */
    public void applied(int entries) {
        applied.increment(entries);
    }
}
