package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.ReplicaSetSync;
import io.quorate.core.directory.ReplicaSetSync.Progress;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.placement.NodeReports;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.placement.PlacementMessage.Contents;
import io.quorate.replica.placement.PlacementMessage.Leadership;
import io.quorate.replica.placement.PlacementMessage.ReplicaReport;
import io.quorate.replica.placement.PlacementMessage.Report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sends this node's report to all members: once a period, and at once if a leadership, a move or a
 * keyspace's limits have changed, or if a member has connected.
 */
final class PlacementReporter {

    /** What others must learn of a leadership at once. Sizes can wait. */
    private record News(
            GroupId group,
            long term,
            Optional<KeyspaceLimits> limits,
            long rightsVersion,
            long move,
            Progress progress,
            SortedSet<NodeId> voters) {}

    private final NodeId self;
    private final PlacementHost host;
    private final NodeReports reports;
    private List<News> sentNews = List.of();
    private SortedSet<NodeId> receivers = new TreeSet<>();
    private OptionalLong sentNanos = OptionalLong.empty();

    PlacementReporter(NodeId self, PlacementHost host, NodeReports reports) {
        this.self = self;
        this.host = host;
        this.reports = reports;
    }

    void report(
            long nowNanos,
            Directory directory,
            SortedMap<GroupId, ManagedGroup> groups,
            RingReconciler rings,
            GroupScheduler scheduler) {
        SortedMap<GroupId, Leadership> led = new TreeMap<>();
        List<ManagedGroup> held = new ArrayList<>();
        for (KeyspaceLocation location : directory.locations()) {
            ManagedGroup managed = groups.get(location.group());
            if (managed == null || location.placed().isEmpty()) continue;
            held.add(managed);
            if (reportsAsLeader(managed))
                led.put(
                        managed.group,
                        leadership(managed, location, groups.get(GroupId.FIRST).state));
        }
        List<News> news = led.keySet().stream().map(group -> news(group, led.get(group))).toList();
        var members = new TreeSet<>(groups.get(GroupId.FIRST).engine.view().members().ids());
        members.retainAll(scheduler.connected());
        members.remove(self);
        boolean isFresh =
                sentNanos.isPresent() && nowNanos - sentNanos.getAsLong() < host.reportNanos();
        if (isFresh && news.equals(sentNews) && receivers.containsAll(members)) {
            receivers = members;
            return;
        }
        sentNanos = OptionalLong.of(nowNanos);
        sentNews = news;
        receivers = members;
        SortedMap<GroupId, ReplicaReport> replicas = new TreeMap<>();
        for (ManagedGroup managed : held)
            replicas.put(
                    managed.group,
                    new ReplicaReport(
                            managed.state.storeBytes(),
                            Optional.ofNullable(led.get(managed.group))));
        rings.sizes()
                .forEach((ring, bytes) ->
                        replicas.put(ring, new ReplicaReport(bytes, Optional.empty())));
        DiskUsage disk = host.disk();
        var report =
                new Report(
                        scheduler.hasSpace() ? disk : new DiskUsage(disk.usedBytes(), 0),
                        groups.get(GroupId.FIRST).engine.view().leader().isPresent(),
                        replicas);
        reports.add(self, report);
        for (NodeId member : members) host.send(GroupId.FIRST, member, report);
    }

    /**
     * Whether this node reports itself as a group's leader, without which no move begins or ends. A
     * move could drop the only right state of a diverged group. So such a group has no reported
     * leader until the operator has chosen a state. Moves then replace the other states.
     */
    private static boolean reportsAsLeader(ManagedGroup managed) {
        return managed.engine.view().leads()
                && (managed.replica.isStateTrusted() || managed.replica.isStateChosen());
    }

    /**
     * The move's progress comes from the applied membership, because only that is committed. A
     * deleted keyspace is reported as empty until group 1 has recorded its last revision.
     */
    private static Leadership leadership(
            ManagedGroup managed, KeyspaceLocation location, KeyValueMachine first) {
        KeyValueMachine state = managed.state;
        ReplicaSet set = location.placed().orElseThrow();
        Members applied = state.members().orElse(Members.NONE);
        String name = location.keyspace().name();
        Optional<Keyspace> keyspace = state.keyspaces().named(name);
        if (keyspace.isEmpty() && first.revisionMarks().lags(name, state.revision()))
            keyspace = Optional.of(location.keyspace());
        return new Leadership(
                managed.engine.view().round(),
                keyspace.map(its -> new Contents(its.limits(), its.usage(), state.revision())),
                state.accounts().version(),
                set.moves(),
                ReplicaSetSync.progress(set, applied, managed::hasData),
                NodeId.nodesOf(applied.isEmpty() ? set.voters() : applied.voters()));
    }

    private static News news(GroupId group, Leadership its) {
        return new News(
                group,
                its.term(),
                its.contents().map(Contents::limits),
                its.rightsVersion(),
                its.move(),
                its.progress(),
                its.voters());
    }
}
