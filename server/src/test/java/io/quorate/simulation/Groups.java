package io.quorate.simulation;

import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The groups and rings of a run. Each exists from the moment at which any node applies its
 * creation.
 */
final class Groups {

    private final SimulatedGroup.Stage stage;
    private final Members firstMembers;
    private final List<SimulatedGroup> all = new ArrayList<>();
    private final List<SimulatedRing> rings = new ArrayList<>();

    Groups(SimulatedGroup.Stage stage, Members first) {
        this.stage = stage;
        firstMembers = first;
        all.add(
                new SimulatedGroup(
                        stage, GroupId.FIRST, new Route.InGroup(stage.plan().engine(), first)));
    }

    /** Begins with the groups and rings of an earlier run, as far as its backup contains them. */
    void restore(Groups old, Backup saved, Map<GroupId, LogId> bases, Cluster cluster) {
        first().restore(
                        old.first(),
                        saved.indexes().get(GroupId.FIRST),
                        bases.get(GroupId.FIRST).index());
        first().welcomeBack(old.first(), saved.indexes().get(GroupId.FIRST), cluster);
        directory().restore(old.directory(), saved.edition());
        for (SimulatedGroup group : homes()) {
            GroupId id = group.id();
            group.restore(old.of(id), saved.indexes().get(id), bases.get(id).index());
            group.world().saw(Situation.GROUP_RESTORED);
        }
        for (SimulatedRing ring : rings()) {
            GroupId id = ring.id();
            ring.checks().restore(old.ring(id).checks(), saved.ringWrites().get(id));
            ring.world().saw(Situation.RING_RESTORED);
        }
    }

    SimulatedGroup first() {
        return all.getFirst();
    }

    SimulatedGroup of(GroupId id) {
        return all().stream().filter(group -> group.id().equals(id)).findAny().orElseThrow();
    }

    SimulatedRing ring(GroupId id) {
        return rings().stream().filter(ring -> ring.id().equals(id)).findAny().orElseThrow();
    }

    TrueDirectory directory() {
        return first().world().ledger().state().keyspaces().directory();
    }

    /** All consensus groups that there ever were, by their numbers. The list grows. */
    List<SimulatedGroup> all() {
        List<Home> homes = directory().ever();
        while (all.size() + rings.size() <= homes.size()) {
            Home home = homes.get(all.size() + rings.size() - 1);
            if (home.ring().isEmpty()) all.add(new SimulatedGroup(stage, home, firstMembers));
            else rings.add(new SimulatedRing(stage, first().world(), home));
        }
        return all;
    }

    /** The same for rings. */
    List<SimulatedRing> rings() {
        all();
        return rings;
    }

    /** The consensus groups that the directory names now. */
    List<SimulatedGroup> homes() {
        return directory().now().stream()
                .filter(home -> home.ring().isEmpty())
                .map(home -> of(home.group()))
                .toList();
    }

    /** The rings that the directory names now. */
    List<SimulatedRing> liveRings() {
        return rings().stream().filter(ring -> !ring.hasEnded()).toList();
    }

    /** How many operations the clients of all groups have begun. */
    int begun() {
        int begun = 0;
        for (SimulatedGroup group : all) begun += group.answers().begun();
        for (SimulatedRing ring : rings) begun += ring.begun();
        return begun;
    }
}
