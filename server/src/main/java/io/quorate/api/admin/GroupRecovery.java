package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.InitialReplicas;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.LineageTable;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replaces a keyspace's lost consensus groups with new, empty groups. A group is never replaced
 * while some member might still have an undamaged replica of that group. Runs on the event loop of
 * the node that leads the cluster's metadata group (group 1).
 */
record GroupRecovery(GroupContext context, ServedGroup first, LocalGroups localGroups) {

    /**
     * Whether {@link #recover} applies to this keyspace.
     *
     * <p>If the keyspace is stored on a subset of the members, the result is always true, and
     * {@code recover} finds out which groups are lost. If the keyspace is stored on every member,
     * the result is true only if all its replicas are damaged.
     */
    boolean mayRecover(KeyspaceLocation home, ClusterSurvey survey) {
        return home.placed().isPresent() || isDamagedEverywhere(home, survey);
    }

    /**
     * Reports the keyspace's lost consensus groups, and recreates them empty if {@code acceptsLoss}
     * is true. Throws a gRPC error if the groups cannot be recreated.
     *
     * <p>Also throws if a group has lost its majority but still has a replica with data. The
     * operator should then run {@code kvctl placement recover}, which keeps that data.
     */
    void recover(
            KeyspaceLocation home,
            boolean acceptsLoss,
            ClusterSurvey survey,
            StreamObserver<RecoverKeyspaceResponse> call) {
        Members cluster = cluster();
        var response = RecoverKeyspaceResponse.newBuilder();
        List<KeyspaceLocation> lost = new ArrayList<>();
        var awaited = new TreeSet<NodeId>();
        for (KeyspaceLocation location : first.state().directory().allOf(home)) {
            ReplicaSet set = replicasOf(location);
            if (isDamagedEverywhere(location, survey)
                    || (hasNoDataLeft(location, survey) && !home.isDeleting())) {
                lost.add(location);
                response.addLostGroups(location.group().value());
            } else if (set.hasNoMajorityIn(cluster) && !home.isDeleting()) {
                var removed = new TreeSet<>(set.nodes());
                removed.removeAll(cluster.ids());
                throw ApiError.UNFIT_CHANGE.notDone(
                        "group "
                                + location.group().value()
                                + " has lost its majority, but a member still has a replica: go on"
                                + " from that with 'kvctl placement recover "
                                + String.join(" ", GroupsService.names(removed))
                                + "'");
            } else {
                awaited.addAll(set.nodes());
            }
        }
        if (home.isDeleting() && lost.isEmpty()) throw KeyspaceErrors.deleted();
        awaited.removeIf(node -> survey.responders().contains(node) || cluster.isRemoved(node));
        response.addAllAwaited(GroupsService.names(awaited));
        List<PlacementChange> changes = acceptsLoss ? plan(lost) : List.of();
        var commands = changes.stream().map(Command.ChangePlacement::new).toList();
        new RecoveryProposer(context, first, commands, this::isInEffect).run(response, call);
    }

    private Members cluster() {
        return first.state().members().orElse(Members.NONE);
    }

    /**
     * The replicas that a consensus group should have. The cluster's metadata lists them only for a
     * group that runs on a subset of the members. For a group that runs on all members, the result
     * is built from the cluster's current members.
     */
    private ReplicaSet replicasOf(KeyspaceLocation location) {
        int copies = Math.min(cluster().voters().size(), ReplicaSet.COPIES_MAX);
        return location.placed().orElseGet(() -> ReplicaSet.of(copies, cluster()));
    }

    private boolean isDamagedEverywhere(KeyspaceLocation location, ClusterSurvey survey) {
        return survey.areAllDamaged(membersHolding(location), location.group());
    }

    /**
     * Whether a consensus group has lost its majority and all its remaining replicas are empty.
     * That happens if those replicas were only just added, and have not received any data yet.
     */
    private boolean hasNoDataLeft(KeyspaceLocation location, ClusterSurvey survey) {
        return replicasOf(location).hasNoMajorityIn(cluster())
                && survey.areAllEmpty(membersHolding(location), location.group());
    }

    private Set<NodeId> membersHolding(KeyspaceLocation location) {
        var holders = new TreeSet<>(replicasOf(location).nodes());
        holders.retainAll(cluster().ids());
        return holders;
    }

    /**
     * Plans the changes that recreate the lost consensus groups. For each group:
     *
     * <ol>
     *   <li>Mark the group as lost, if the cluster's metadata still lists replicas for it.
     *   <li>Recreate the group with as many replicas as can be placed now. The placement planner
     *       adds the rest later. This step is skipped if the group's keyspace is being deleted.
     * </ol>
     */
    private List<PlacementChange> plan(List<KeyspaceLocation> lost) {
        int version = ClusterVersion.WITH_SAFE_RECOVERY;
        if (!lost.isEmpty() && first.state().clusterVersion() < version)
            throw GrpcErrors.unsupported(
                    ClusterVersion.neededFor("the recovery of a lost group", version)
                            + "; not done");
        List<PlacementChange> changes = new ArrayList<>();
        List<NodeId> reserved = new ArrayList<>();
        for (KeyspaceLocation location : lost) {
            ReplicaSet set = replicasOf(location);
            if (location.placed().isEmpty())
                changes.add(
                        new PlacementChange.SetCopies(
                                location.group(), set.copies(), cluster().ids()));
            if (!set.hasNoReplicaIn(cluster())) {
                changes.add(new PlacementChange.MarkLost(location.group(), set.moves()));
                set = set.lost();
            }
            if (location.isDeleting()) continue;
            InitialReplicas founders =
                    InitialReplicas.choose(
                            localGroups.placement().clusterState(), set.copies(), reserved);
            if (founders.voters().isEmpty())
                throw ApiError.UNFIT_CHANGE.notDone(founders.whyTooFew().orElseThrow());
            reserved.addAll(founders.voters());
            reserved.addAll(founders.learners());
            changes.add(
                    new PlacementChange.Recreate(
                            location.group(),
                            set.moves(),
                            founders.voters(),
                            founders.learners(),
                            LostGroups.revisionAbove(location, markOf(location))));
        }
        return changes;
    }

    /**
     * An upper bound on the revisions that a lost consensus group has used. The recreated group
     * starts above this bound, so that no revision is reused.
     *
     * <p>The metadata group (group 1) records the bound. If an older release created the cluster,
     * the recorded bound can be too low. The result is then the recorded bound or a deliberately
     * high estimate, whichever is larger.
     */
    private long markOf(KeyspaceLocation lost) {
        KeyValueMachine state = first.state();
        long mark =
                Math.max(
                        state.revisionMarks().of(lost.keyspace().name()),
                        state.revisionMarks().ofCluster(state.revision()));
        List<LineageTable.History> lineage = state.lineage().committed();
        boolean hasAllMarks =
                !lineage.isEmpty()
                        && lineage.getFirst().origin() == LineageTable.Origin.NEW_CLUSTER;
        return hasAllMarks ? mark : Math.max(mark, LostGroups.assumedMark(lost, state.epoch()));
    }

    /**
     * Whether an applied command took effect. The state machine ignores a command if an earlier log
     * entry has made that command obsolete.
     */
    private boolean isInEffect(Command command) {
        return switch (command) {
            case Command.ChangePlacement(PlacementChange.MarkLost mark) -> isLost(mark.group());
            case Command.ChangePlacement(PlacementChange.Recreate recreate) ->
                    !isLost(recreate.group());
            case Command _ -> true;
        };
    }

    private boolean isLost(GroupId group) {
        return first.state()
                .directory()
                .replicasOf(group)
                .filter(set -> set.hasNoReplicaIn(cluster()))
                .isPresent();
    }
}
