package io.quorate.simulation;

import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;

import java.util.ArrayList;
import java.util.List;

/** The groups of a run. Each exists from the moment at which any node applies its creation. */
final class Groups {

    private final SimulatedGroup.Stage stage;
    private final List<SimulatedGroup> all = new ArrayList<>();

    Groups(SimulatedGroup.Stage stage, Members first) {
        this.stage = stage;
        all.add(
                new SimulatedGroup(
                        stage, GroupId.FIRST, new Route.InGroup(stage.plan().engine(), first)));
    }

    SimulatedGroup first() {
        return all.getFirst();
    }

    SimulatedGroup of(GroupId id) {
        return all().get(id.value() - 1);
    }

    TrueDirectory directory() {
        return first().world().ledger().state().keyspaces().directory();
    }

    /** All that there ever were, by their numbers. The list grows. */
    List<SimulatedGroup> all() {
        List<Home> homes = directory().ever();
        while (all.size() <= homes.size())
            all.add(new SimulatedGroup(stage, homes.get(all.size() - 1)));
        return all;
    }

    /** Those that the directory names now. */
    List<SimulatedGroup> homes() {
        return directory().now().stream().map(home -> of(home.group())).toList();
    }

    /** How many operations the clients of all groups have begun. */
    int begun() {
        int begun = 0;
        for (SimulatedGroup group : all) begun += group.answers().begun();
        return begun;
    }
}
