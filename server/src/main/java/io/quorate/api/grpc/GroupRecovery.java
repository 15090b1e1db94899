package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.planner.Founders;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Begins the lost groups of a placed or partitioned keyspace again, empty, at the leader of group
 * 1. It never gives up a group of which a member still has a replica. Runs on the event loop.
 */
record GroupRecovery(GroupContext context, ServedGroup first, LocalGroups localGroups) {

    /** Throws a gRPC error if the groups cannot begin again, or another command keeps more. */
    void recover(
            KeyspaceLocation home,
            boolean acceptsLoss,
            Set<NodeId> up,
            StreamObserver<RecoverKeyspaceResponse> call) {
        if (home.isDeleting()) throw KeyspaceErrors.deleted();
        Members cluster = first.state().members().orElse(Members.NONE);
        var response = RecoverKeyspaceResponse.newBuilder();
        List<KeyspaceLocation> lost = new ArrayList<>();
        var awaited = new TreeSet<NodeId>();
        for (KeyspaceLocation location : first.state().directory().allOf(home)) {
            ReplicaSet set = location.placed().orElseThrow();
            if (set.hasNoReplicaIn(cluster)) {
                lost.add(location);
                response.addLostGroups(location.group().value());
            } else if (set.hasNoMajorityIn(cluster)) {
                throw ApiError.UNFIT_CHANGE.notDone(
                        "group "
                                + location.group().value()
                                + " has lost its majority, but a member still has a replica: go on"
                                + " from that with 'kvctl placement recover'");
            } else {
                awaited.addAll(set.nodes());
            }
        }
        awaited.removeIf(node -> up.contains(node) || cluster.isRemoved(node));
        response.addAllAwaited(GroupsService.names(awaited));
        propose(acceptsLoss ? plan(lost) : List.of(), response, call);
    }

    /** A group gets as many of its copies as it can. The planner adds the others later. */
    private List<PlacementChange.Recreate> plan(List<KeyspaceLocation> lost) {
        int version = ClusterVersion.WITH_SAFE_RECOVERY;
        if (!lost.isEmpty() && first.state().clusterVersion() < version)
            throw GrpcErrors.unsupported(
                    ClusterVersion.neededFor("the recovery of a lost group", version)
                            + "; not done");
        List<PlacementChange.Recreate> changes = new ArrayList<>();
        List<NodeId> reserved = new ArrayList<>();
        for (KeyspaceLocation location : lost) {
            ReplicaSet set = location.placed().orElseThrow();
            Founders founders =
                    Founders.choose(localGroups.placement().clusterState(), set.copies(), reserved);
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
                            LostGroups.revisionAbove(
                                    location,
                                    first.state().revisionMarks().of(location.keyspace().name()),
                                    first.state().epoch())));
        }
        return changes;
    }

    private void propose(
            List<PlacementChange.Recreate> changes,
            RecoverKeyspaceResponse.Builder response,
            StreamObserver<RecoverKeyspaceResponse> call) {
        if (changes.isEmpty()) {
            response.setHeader(context.headers().ofChange(first.position()));
            Responses.send(call, response.build());
            return;
        }
        GroupId group = changes.getFirst().group();
        var next =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        if (isLost(group)) failed(new Failure.ChangeInProgress());
                        else propose(changes.subList(1, changes.size()), response, call);
                    }

                    @Override
                    public void failed(Failure failure) {
                        boolean isFirst = changes.size() == response.getLostGroupsCount();
                        var partly =
                                new Failure.OutcomeUnknown("only some groups have begun again");
                        Responses.fail(call, context.failures().of(isFirst ? failure : partly));
                    }
                };
        var command = new Command.ChangePlacement(changes.getFirst());
        first.mailbox().post(new ReplicaInput.Write(CommandCodec.encode(command), next));
    }

    private boolean isLost(GroupId group) {
        Members cluster = first.state().members().orElse(Members.NONE);
        return first.state()
                .directory()
                .replicasOf(group)
                .filter(set -> set.hasNoReplicaIn(cluster))
                .isPresent();
    }
}
