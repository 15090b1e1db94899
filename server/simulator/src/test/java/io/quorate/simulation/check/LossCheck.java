package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.PartState;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.world.SimulatedGroup;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that lost is never empty. A group that had writes, and of whose log a promotion keeps
 * nothing, applies no new entry unless an operator has begun it again. It then gives no revision
 * twice. The other groups all commit a transaction that it has left open, or none does.
 */
public final class LossCheck {

    private final SimulatedGroups groups;

    /** The groups that had writes, and of which the plan keeps nothing. */
    private final Set<GroupId> lost = new TreeSet<>();

    /** For each group that an operator begins again, the last replica number before that. */
    private final Map<GroupId, Integer> recreatedAfter = new TreeMap<>();

    private final Map<TxnId, Set<GroupId>> prepared = new TreeMap<>();
    private final Map<TxnId, Set<GroupId>> finished = new TreeMap<>();

    /** The groups that have held a prepared part, and a record that it is committed. */
    private final Map<TxnId, Set<GroupId>> finishing = new TreeMap<>();

    LossCheck(SimulatedGroups groups) {
        this.groups = groups;
    }

    /** Unless the plan can record losses, a group on all members may go on empty. */
    void chosen(PromotionPlan plan, boolean recordsLosses) {
        for (SimulatedGroup group : groups.locations()) {
            CommittedHistory old = group.world().history();
            boolean isPlaced =
                    !plan.sources().containsKey(group.id())
                            || plan.sources().get(group.id()).placed().isPresent();
            if ((isPlaced || recordsLosses)
                    && !plan.hasDataOf(group.id())
                    && old.revisionAt(old.applied()) > old.revisionAt(0)) lost.add(group.id());
        }
    }

    /** Whether a group had writes, and has lost them all. */
    public boolean hasLostWrites(GroupId group) {
        return lost.contains(group);
    }

    /** An operator is about to begin a group again, with replica numbers above this one. */
    public void recreates(GroupId group, int lastReplica) {
        recreatedAfter.put(group, lastReplica);
    }

    boolean isRecreated(GroupId group, NodeId replica) {
        return replica.replicaNumber() > recreatedAfter.getOrDefault(group, Integer.MAX_VALUE);
    }

    /** A replica has applied entries that follow the promotion. */
    void applied(GroupId group, NodeId replica, KeyValueMachine state) {
        CommittedHistory old = groups.of(group).world().history();
        InvariantViolation.require(
                !lost.contains(group) || isRecreated(group, replica),
                "%s is lost, and %s goes on without its data",
                group,
                replica);
        InvariantViolation.require(
                !isRecreated(group, replica) || state.revision() > old.revisionAt(old.applied()),
                "%s begins again, and gives the revision %d a second meaning",
                group,
                state.revision());
        state.txns()
                .parts()
                .forEach((id, part) -> {
                    if (part instanceof PartState.Prepared) note(prepared, id, group);
                    if (part instanceof PartState.Finished) note(finished, id, group);
                    if (part instanceof PartState.Prepared
                            && state.txns().termination(id.coordinator()).isCommitted(id))
                        note(finishing, id, group);
                });
    }

    /** One batch may finish a part and remove it, so that no state shows it as finished. */
    void applies(GroupId group, Command command) {
        if (command instanceof Command.Finish(TxnId id)
                && finishing.getOrDefault(id, Collections.emptySet()).contains(group))
            note(finished, id, group);
    }

    private static void note(Map<TxnId, Set<GroupId>> seen, TxnId id, GroupId group) {
        seen.computeIfAbsent(id, _ -> new TreeSet<>()).add(group);
    }

    /**
     * Whether a lost coordinator has left a transaction applied in one group, and not in another.
     */
    public boolean hasMetHalfCommitted() {
        return finished.keySet().stream()
                .anyMatch(id -> lost.contains(id.coordinator()) && prepared.containsKey(id));
    }

    /** Call when no transaction is open. {@code live} are the groups that were not deleted. */
    public void requireWholeTxns(List<GroupId> live) {
        finished.forEach((id, committed) -> {
            if (!lost.contains(id.coordinator())) return;
            var aborted = new TreeSet<>(prepared.getOrDefault(id, Collections.emptySet()));
            aborted.removeAll(committed);
            aborted.retainAll(live);
            InvariantViolation.require(
                    aborted.isEmpty(),
                    "transaction %s of a lost group is committed in %s, and aborted in %s",
                    id,
                    committed,
                    aborted);
        });
    }
}
