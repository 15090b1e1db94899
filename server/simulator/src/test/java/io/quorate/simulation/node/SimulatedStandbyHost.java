package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.placement.NodeReports;
import io.quorate.replica.standby.PromotionState;
import io.quorate.replica.standby.Relayed;
import io.quorate.replica.standby.StandbyConfig;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.standby.StandbyHost;
import io.quorate.simulation.PlacementPlan;
import io.quorate.simulation.StandbyPlan;
import io.quorate.simulation.world.SimulatedGroups;
import io.quorate.simulation.world.Situation;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What {@code boot.StandbyWiring} does for the production {@link StandbyDriver}. */
record SimulatedStandbyHost(
        SimulatedProcess process,
        SimulatedGroups groups,
        GroupScheduler scheduler,
        GroupReconciler reconciler)
        implements StandbyHost {

    StandbyDriver newDriver() {
        SimulatedHost host = process.host();
        Optional<Long> timeout = groups.standby().map(StandbyPlan::timeoutNanos);
        var config =
                new StandbyConfig(
                        host.id(),
                        groups.siteOf(host.id()),
                        timeout,
                        StandbyPlan.PERIOD_NANOS,
                        host.life());
        return new StandbyDriver(config, this, host.storage().promotion());
    }

    @Override
    public long nowNanos() {
        return scheduler.nowNanos();
    }

    @Override
    public void post(GroupId group, ReplicaInput input) {
        process.post(group, input);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (message instanceof Relayed relayed && !relayed.origin().equals(process.host().id()))
            groups.first().world().hit(Situation.MESSAGE_RELAYED);
        process.send(group, to, message);
    }

    @Override
    public Set<NodeId> connected() {
        return scheduler.connected();
    }

    @Override
    public Directory directory() {
        return reconciler.directory();
    }

    @Override
    public NodeReports reports() {
        return reconciler.placement().reports();
    }

    @Override
    public Directory storedDirectory() {
        return process.host().storage().roster();
    }

    @Override
    public Map<NodeId, String> announcedSites() {
        Map<NodeId, String> sites = new TreeMap<>();
        if (groups.standby().isPresent()
                || groups.placement().filter(PlacementPlan::endsWithRecovery).isPresent())
            connected().forEach(node -> sites.put(node, groups.siteOf(node)));
        return sites;
    }

    /** The operator of a promotion asks no removed node. */
    @Override
    public boolean isRemoved() {
        return false;
    }

    @Override
    public boolean hasSpace() {
        return scheduler.hasSpace();
    }

    /** A fault may come before the write, or between it and what follows. */
    @Override
    public void store(PromotionState state, Runnable whenDurable) {
        process.onDisk(
                process.forceNanos(),
                () -> {
                    process.host().store(state);
                    process.onDisk(
                            process.forceNanos(),
                            () -> {
                                whenDurable.run();
                                process.passSoon();
                            });
                });
    }

    @Override
    public void restart() {
        process.later(
                process.wakeNanos(),
                () -> {
                    process.host().kill("restarts for a promotion");
                    process.host().startAfter(process.forceNanos());
                });
    }
}
