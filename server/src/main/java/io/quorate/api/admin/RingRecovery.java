package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.v1.RecoverKeyspaceResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Disaster recovery for a quorum (leaderless) keyspace. It is needed if the keyspace is stuck
 * waiting for removed replicas to hand over their keys, or if all its replicas have lost data.
 * Afterwards the keyspace continues with whatever data the reachable replicas have.
 *
 * <p>Only an operator can start this recovery. Runs on the event loop of the leader of group 1, the
 * consensus group that stores the cluster's metadata.
 */
record RingRecovery(GroupContext context, ServedGroup first) {

    /**
     * Gives up on replicas that were removed from the keyspace, but are down and so cannot hand
     * over their keys. The keyspace stops waiting for them, and their data is abandoned.
     *
     * @param acceptsLoss if false, changes nothing and only lists those replicas
     */
    void recover(
            KeyspaceLocation home,
            boolean acceptsLoss,
            ClusterSurvey survey,
            StreamObserver<RecoverKeyspaceResponse> call) {
        Ring ring = home.ring().orElseThrow();
        Set<NodeId> up = survey.responders();
        List<NodeId> silent = absent(ring.at(Ring.Stage.LEAVING), up);
        List<NodeId> remaining = ring.holders().stream().filter(up::contains).toList();
        var response =
                RecoverKeyspaceResponse.newBuilder()
                        .addAllGivenUp(GroupsService.names(silent))
                        .addAllRemaining(GroupsService.names(remaining))
                        .addAllAwaited(GroupsService.names(absent(ring.replicas(), up)));
        response.setIncomplete(survey.isIncomplete(home.group()));
        // A keyspace is "incomplete" if none of its replicas has all its data. A keyspace that is
        // not being served may turn out to be incomplete only after its unreachable replicas are
        // abandoned, so allow for that case too.
        boolean mayBeIncomplete =
                response.getIncomplete() || (!silent.isEmpty() && !survey.isServed(home.group()));
        List<Command> commands = plan(home, silent);
        int version = ClusterVersion.WITH_SAFE_RECOVERY;
        if (mayBeIncomplete && first.state().clusterVersion() >= version) {
            if (commands.isEmpty()) commands.add(new Command.BeginHistory());
            commands.add(1, new Command.ChangeRing(home.group(), new RingChange.Recover()));
        } else if (response.getIncomplete() && silent.isEmpty()) {
            throw GrpcErrors.unsupported(
                    ClusterVersion.neededFor("the recovery of incomplete replicas", version)
                            + "; not done");
        }
        new RecoveryProposer(context, first, acceptsLoss ? commands : List.of(), _ -> true)
                .run(response, call);
    }

    private static List<NodeId> absent(List<NodeId> nodes, Set<NodeId> up) {
        return nodes.stream().filter(node -> !up.contains(node)).toList();
    }

    /**
     * The commands that make the keyspace stop waiting for {@code leavers}. These are removed
     * replicas that have not handed over their keys. Their keys are abandoned.
     *
     * <p>The first command protects the last backup that still has the abandoned keys. It starts a
     * new timeline of the cluster's data, as a restore does. When old backups are pruned, the last
     * backup of the old timeline is kept.
     */
    private List<Command> plan(KeyspaceLocation home, List<NodeId> leavers) {
        List<Command> commands = new ArrayList<>();
        if (!leavers.isEmpty() && first.state().clusterVersion() >= ClusterVersion.WITH_HISTORY_IDS)
            commands.add(new Command.BeginHistory());
        for (NodeId leaver : leavers) {
            int seat = home.ring().orElseThrow().seatOf(leaver).orElseThrow();
            commands.add(new Command.ChangeRing(home.group(), new RingChange.Left(seat)));
        }
        return commands;
    }
}
