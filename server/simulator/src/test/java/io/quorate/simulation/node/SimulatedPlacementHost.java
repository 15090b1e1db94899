package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.txn.TxnUpdate;
import io.quorate.replica.txn.TxnView;
import io.quorate.replica.txn.Vote;
import io.quorate.simulation.PlacementPlan;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What {@code boot.PlacementWiring} does for the production reconciler. */
record SimulatedPlacementHost(SimulatedProcess process, SimulatedGroups groups)
        implements PlacementHost {

    /** For a run without a plan of placement. A lost group becomes a placed one there too. */
    private static final long REPAIR_AFTER_NANOS = 1_000_000_000;

    @Override
    public long reportNanos() {
        return PlacementPlan.REPORT_NANOS;
    }

    @Override
    public long repairAfterNanos() {
        return groups.placement().map(PlacementPlan::repairAfterNanos).orElse(REPAIR_AFTER_NANOS);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        InvariantViolation.require(
                groups.placement().isPresent()
                        || !process.hosting().directory().placement().losses().isEmpty(),
                "a cluster without placed groups sends %s",
                message);
        if (message instanceof TxnUpdate update) check(group, update);
        process.send(group, to, message);
    }

    /** A view must be the true state of its group at its index, as far as the reader cares. */
    private void check(GroupId reader, TxnUpdate update) {
        World source = groups.of(update.source()).world();
        if (update.request().filter(its -> !its.steps().isEmpty()).isPresent())
            source.hit(Situation.TXN_STEP_SENT_TO_ANOTHER_NODE);
        SimulatedHost host = process.host();
        if (!host.isWitness() || host.storage().states(update.source()).wasCorrupt()) return;
        KeyValueMachine state = host.replica(update.source()).orElseThrow().state();
        TxnView view = update.view();
        source.history()
                .state()
                .txns()
                .requireMatches(host.id().name(), view.index(), state.txns());
        Map<Long, Vote> votes = new TreeMap<>();
        state.txns()
                .parts()
                .forEach((id, part) -> {
                    if (id.coordinator().equals(reader)) votes.put(id.number(), Vote.of(part));
                });
        InvariantViolation.require(
                view.index() == state.applied().index()
                        && view.votes().equals(votes)
                        && view.open().equals(state.txns().openFor(reader))
                        && view.released().equals(state.txns().released(reader)),
                "%s sends %s for %s",
                host.id(),
                update,
                reader);
    }

    @Override
    public void requestPass() {
        process.passSoon();
    }

    @Override
    public DiskUsage disk() {
        return DiskUsage.UNKNOWN;
    }

    @Override
    public String hostOf(Member member) {
        return groups.placement().map(plan -> plan.hostOf(member.id())).orElse(member.id().name());
    }

    @Override
    public Optional<String> siteOf(NodeId node) {
        return Optional.of(groups.siteOf(node));
    }

    @Override
    public int capacity(NodeId node) {
        return Integer.MAX_VALUE;
    }

    /** The zones that this node has heard of. */
    Map<NodeId, String> zones(Set<NodeId> connected) {
        Map<NodeId, String> zones = new TreeMap<>();
        groups.placement()
                .ifPresent(plan -> connected.forEach(node -> zones.put(node, plan.zoneOf(node))));
        return zones;
    }
}
