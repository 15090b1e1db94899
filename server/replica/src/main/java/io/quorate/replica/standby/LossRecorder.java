package io.quorate.replica.standby;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.WriteCallback;

import java.util.Collections;
import java.util.Optional;

/**
 * On group 1's leader, records in the directory the placed groups whose data is on no member, after
 * a promotion or the removal of members. Until then such a group has no leader.
 */
final class LossRecorder {

    private final StandbyContext context;
    private int proposals;

    LossRecorder(StandbyContext context) {
        this.context = context;
    }

    /** {@code plan} is that of the last promotion that this node knows. */
    void tick(Optional<PromotionPlan> plan) {
        StandbyContext.Group first = context.first();
        KeyValueMachine state = first.state();
        if (proposals > 0
                || !first.engine().leads()
                || state.applied().term() != first.engine().round()
                || state.clusterVersion() < ClusterVersion.WITH_SAFE_RECOVERY) return;
        for (KeyspaceLocation location : state.directory().locations()) {
            if (location.placed().isEmpty() || location.isLost()) continue;
            ReplicaSet set = location.placed().get();
            if (hasLostItsMembers(location, set)
                    || plan.filter(its -> isLostIn(its, location))
                            .filter(its -> its.rulesOutFounders(state.directory(), location))
                            .isPresent())
                propose(new PlacementChange.MarkLost(location.group(), set.moves()));
        }
    }

    /**
     * A removed node that is still connected could learn of the record, and would then delete the
     * last copy. A partition without a majority is given up only with its keyspace.
     */
    private boolean hasLostItsMembers(KeyspaceLocation location, ReplicaSet set) {
        Members cluster = context.first().state().members().orElse(Members.NONE);
        return location.isDeleting()
                ? set.hasNoMajorityIn(cluster)
                : set.hasNoReplicaIn(cluster)
                        && Collections.disjoint(set.nodes(), context.host.connected());
    }

    /** A sole survivor's plan names no groups. */
    private boolean isLostIn(PromotionPlan plan, KeyspaceLocation location) {
        return plan.epoch() == context.first().state().epoch()
                && !plan.sources().isEmpty()
                && LostGroups.isLeftEmpty(location, plan.sources().keySet(), plan.members());
    }

    private void propose(PlacementChange change) {
        proposals++;
        context.host.post(
                GroupId.FIRST,
                new ReplicaInput.Write(
                        CommandCodec.encode(new Command.ChangePlacement(change)),
                        WriteCallback.always(() -> proposals--)));
    }
}
