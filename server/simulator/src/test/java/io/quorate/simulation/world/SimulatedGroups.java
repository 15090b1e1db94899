package io.quorate.simulation.world;

import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Sites;
import io.quorate.simulation.PlacementPlan;
import io.quorate.simulation.StandbyPlan;
import io.quorate.simulation.model.DirectoryModel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The groups and rings of a run. Each exists from the moment at which any node applies its
 * creation.
 */
public final class SimulatedGroups {

    private final SimulatedGroup.Stage stage;
    private final Members firstMembers;
    private final List<SimulatedGroup> all = new ArrayList<>();
    private final List<SimulatedRing> rings = new ArrayList<>();

    public SimulatedGroups(SimulatedGroup.Stage stage, Members first) {
        this.stage = stage;
        firstMembers = first;
        all.add(
                new SimulatedGroup(
                        stage, GroupId.FIRST, new Route.InGroup(stage.plan().engine(), first)));
    }

    /** Begins with the groups and rings of an earlier run, as far as its backup contains them. */
    public void restore(
            SimulatedGroups old,
            SimulatedBackup saved,
            Map<GroupId, LogId> bases,
            SimulatedCluster cluster) {
        first().restore(
                        old.first(),
                        saved.indexes().get(GroupId.FIRST),
                        bases.get(GroupId.FIRST).index());
        first().welcomeBack(old.first(), saved.indexes().get(GroupId.FIRST), cluster);
        directory()
                .restore(
                        old.directory(),
                        saved.version(),
                        SimulatedBackup.clusterId(first().world()),
                        firstMembers);
        for (SimulatedGroup group : locations()) {
            GroupId id = group.id();
            group.restore(old.of(id), saved.indexes().get(id), bases.get(id).index());
            group.world().hit(Situation.GROUP_RESTORED);
            if (directory().current().replicasOf(id).isPresent())
                group.world().hit(Situation.PLACED_GROUP_RESTORED);
        }
        for (SimulatedRing ring : rings()) {
            GroupId id = ring.id();
            ring.checks().restore(old.ring(id).checks(), saved.ringWrites().get(id));
            ring.world().hit(Situation.RING_RESTORED);
        }
    }

    /** The sites of the run, if it has two. */
    public Optional<StandbyPlan> standby() {
        return stage.plan().standby();
    }

    /** The site of a node; the same for all in a run with one. */
    public String siteOf(NodeId node) {
        return standby().map(plan -> plan.siteOf(stage.ids().indexOf(node))).orElse(Sites.DEFAULT);
    }

    /** The nodes of the run, if it has placed groups. */
    public Optional<PlacementPlan> placement() {
        return stage.plan().placement();
    }

    /** Whether transactions span them. */
    public boolean haveTxns() {
        return stage.plan().hasTxns();
    }

    /** Whether all beside group 1 are rings with alterations, times to live and data types. */
    public boolean haveRingFeatures() {
        return stage.plan().hasRingFeatures();
    }

    public SimulatedGroup first() {
        return all.getFirst();
    }

    public SimulatedGroup of(GroupId id) {
        return all().stream().filter(group -> group.id().equals(id)).findAny().orElseThrow();
    }

    public SimulatedRing ring(GroupId id) {
        return rings().stream().filter(ring -> ring.id().equals(id)).findAny().orElseThrow();
    }

    public DirectoryModel directory() {
        return first().world().history().state().keyspaces().directory();
    }

    /** All consensus groups that there ever were, by their numbers. The list grows. */
    public List<SimulatedGroup> all() {
        List<KeyspaceLocation> locations = directory().ever();
        while (all.size() + rings.size() <= locations.size()) {
            KeyspaceLocation home = locations.get(all.size() + rings.size() - 1);
            if (home.ring().isEmpty())
                all.add(new SimulatedGroup(stage, home, firstMembers, first()));
            else rings.add(new SimulatedRing(stage, first().world(), home));
        }
        return all;
    }

    /** The same for rings. */
    public List<SimulatedRing> rings() {
        all();
        return rings;
    }

    /** The consensus groups that the directory names now. */
    public List<SimulatedGroup> locations() {
        return directory().now().stream()
                .filter(home -> home.ring().isEmpty())
                .map(home -> of(home.group()))
                .toList();
    }

    /** The rings that the directory names now. */
    public List<SimulatedRing> liveRings() {
        return rings().stream().filter(ring -> !ring.hasEnded()).toList();
    }

    /** How many operations the clients of all groups have begun. */
    public int begun() {
        int begun = 0;
        for (SimulatedGroup group : all) begun += group.responseCheck().begun();
        for (SimulatedRing ring : rings) begun += ring.begun();
        return begun;
    }
}
