package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.PromotionState;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.node.SimulatedHost;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedGroups;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the history of a promoted site. There is one plan. Each group goes on from a log that has
 * all that a frozen node knew, and may end with entries that the old history lacks. All nodes agree
 * on what follows, and no later revision has two meanings.
 */
public final class PromotionCheck {

    private record Position(GroupId group, long index) {}

    private final SimulatedGroups groups;
    private final SimulatedCluster cluster;
    private final LossCheck losses;
    private final Map<Position, Entry> entries = new HashMap<>();
    private final Map<Position, Digest> digests = new HashMap<>();
    private Optional<PromotionPlan> plan = Optional.empty();
    private final Set<NodeId> frozen = new TreeSet<>();
    private final KeptWritesCheck kept;
    private boolean hasBegun;
    private boolean needsMajority = true;

    public PromotionCheck(SimulatedGroups groups, SimulatedCluster cluster) {
        this.groups = groups;
        this.cluster = cluster;
        losses = new LossCheck(groups);
        kept = new KeptWritesCheck(groups, cluster);
    }

    public LossCheck losses() {
        return losses;
    }

    /** The plan, once any node has stored it as chosen. */
    public Optional<PromotionPlan> plan() {
        return plan;
    }

    /** The promotion is a recovery, which needs all nodes that are left, and no majority. */
    public void expectRecovery() {
        needsMajority = false;
    }

    public long epoch() {
        return plan.orElseThrow().epoch();
    }

    /** Whether any node has applied an entry of the new epoch. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** A node has stored its part in a promotion. */
    public void stored(SimulatedHost host, PromotionState state) {
        if (state.promised().isPresent()) {
            frozen.add(host.id());
            kept.frozen(host);
        }
        if (needsMajority) state.vote().ifPresent(this::requireFrozenMajority);
        if (state.plan().isEmpty()) return;
        if (plan.isEmpty()) chosen(state.plan().get());
        InvariantViolation.require(
                state.plan().equals(plan),
                "%s learns the plan %s, and another %s",
                host.id(),
                state.plan(),
                plan);
    }

    private void requireFrozenMajority(PromotionState.Vote vote) {
        InvariantViolation.require(
                frozen.stream()
                                .map(id -> cluster.host(id).storage().roster().sites())
                                .anyMatch(view ->
                                        view.isMajority(vote.plan().site(), frozen::contains))
                        || !allKnowTheSites(),
                "there is a plan, and only %s are frozen",
                frozen);
    }

    /** A node's disk may be behind the sites that it has reported. */
    private boolean allKnowTheSites() {
        return frozen.stream()
                .allMatch(id ->
                        cluster.host(id)
                                .storage()
                                .roster()
                                .sites()
                                .equals(groups.directory().sites()));
    }

    private void chosen(PromotionPlan first) {
        plan = Optional.of(first);
        losses.chosen(first, kept.isOfVersion10(first));
        kept.chosen(first);
        first.sources()
                .forEach((group, source) -> {
                    for (NodeId voter : first.membersOf(group).ids()) {
                        long known =
                                cluster.host(voter.node())
                                        .replica(group)
                                        .filter(its -> its.id().equals(voter))
                                        .map(its -> its.engine().view().commitIndex())
                                        .orElse(0L);
                        InvariantViolation.require(
                                known <= source.index(),
                                "%s goes on from %s, and %s knows %d as committed",
                                group,
                                source,
                                voter,
                                known);
                    }
                });
    }

    /** The last entry of a group's old history that is kept. */
    public long cut(GroupId group) {
        PromotionPlan.Source source = plan.orElseThrow().sources().get(group);
        return source == null ? Long.MAX_VALUE : source.index();
    }

    /** Whether the old history has the same entries as the new one, up to an index. */
    public boolean isShared(GroupId group, long index) {
        CommittedHistory old = groups.of(group).world().history();
        return index <= old.applied()
                && entries.entrySet().stream()
                        .filter(its ->
                                its.getKey().group.equals(group) && its.getKey().index <= index)
                        .allMatch(its -> its.getValue().term() == old.termAt(its.getKey().index));
    }

    /** A node with an old directory still opens a replica that the newest one has retired. */
    private boolean isLeftOut(GroupId group, NodeId replica) {
        PromotionPlan.Source source = plan.orElseThrow().sources().get(group);
        return source != null
                && source.placed().filter(members -> members.find(replica).isEmpty()).isPresent()
                && replica.replicaNumber()
                        <= groups.directory().current().placement().lastReplica();
    }

    /** The engine of a promoted node asks for something. */
    public void effect(SimulatedHost host, GroupId group, NodeId replica, Effect effect) {
        if (!(effect instanceof Effect.Apply apply)
                || isLeftOut(group, replica)
                || losses.isRecreated(group, replica)) return;
        for (Entry entry : apply.entries()) {
            Entry before = entries.putIfAbsent(new Position(group, entry.index()), entry);
            InvariantViolation.require(
                    before == null || before.equals(entry),
                    "%s applies %s in %s, and another %s",
                    host.id(),
                    entry,
                    group,
                    before);
            kept.applies(group, entry);
            if (entry.index() > cut(group) && entry.kind() == Entry.Kind.COMMAND) {
                Command command = CommandCodec.decode(entry.payload());
                InvariantViolation.require(
                        !(command instanceof Command.Once),
                        "%s applies %s of the old site after the promotion",
                        host.id(),
                        entry);
                losses.applies(group, command);
            }
            if (entry.index() - 1 == cut(group))
                InvariantViolation.require(
                        entry.kind() == Entry.Kind.MEMBERSHIP
                                && Members.of(entry).equals(plan.orElseThrow().membersOf(group)),
                        "%s goes on with %s in %s",
                        host.id(),
                        entry,
                        group);
        }
    }

    /** A promoted node has applied a batch. */
    public void applied(SimulatedHost host, GroupId group, NodeId replica, KeyValueMachine state) {
        if (state.epoch() == epoch() && !isLeftOut(group, replica))
            losses.applied(group, replica, state);
        if (losses.isRecreated(group, replica)) return;
        if (isLeftOut(group, replica)) {
            InvariantViolation.require(
                    state.epoch() < epoch(), "%s was left out of %s, and goes on", replica, group);
            return;
        }
        long index = state.applied().index();
        CommittedHistory old = groups.of(group).world().history();
        if (index <= cut(group)) {
            if (!isShared(group, index)) return;
            InvariantViolation.require(
                    state.revision() == old.revisionAt(index),
                    "%s has another revision at %d of %s than the old site",
                    host.id(),
                    index,
                    group);
            old.comesTo(host.id().name(), index, state.digest());
            return;
        }
        hasBegun = true;
        InvariantViolation.require(
                state.epoch() == epoch() && state.revision() > old.revisionAt(old.applied()),
                "%s gives the revision %d of %s a second meaning",
                host.id(),
                state.revision(),
                group);
        Digest before = digests.putIfAbsent(new Position(group, index), state.digest());
        InvariantViolation.require(
                before == null || before.equals(state.digest()),
                "%s has another state at %d of %s",
                host.id(),
                index,
                group);
    }
}
