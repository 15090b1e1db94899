package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;

import java.util.ArrayList;
import java.util.List;

/** The reference model of the directory: the locations of the keyspaces in every version. */
final class TrueDirectory {

    private final List<Home> ever = new ArrayList<>();
    private final List<List<Home>> editions = new ArrayList<>(List.of(List.of()));

    private int lastGroup = 1;
    private Members members = Members.NONE;

    /** All homes that this cluster has made or restored, ascending by group. */
    List<Home> ever() {
        return ever;
    }

    List<Home> now() {
        return editions.getLast();
    }

    void made(Keyspace keyspace, Route route) {
        ever.add(new Home(new GroupId(++lastGroup), keyspace, route));
        List<Home> next = new ArrayList<>(now());
        next.add(ever.getLast());
        editions.add(next);
    }

    void deleted(int keyspace) {
        List<Home> next = new ArrayList<>(now());
        if (next.removeIf(home -> home.keyspace().id() == keyspace)) editions.add(next);
    }

    /** Goes on from an edition of another cluster, without that cluster's members. */
    void restore(TrueDirectory old, long edition) {
        editions.clear();
        editions.addAll(old.editions.subList(0, Math.toIntExact(edition) + 1));
        List<Home> saved = now();
        ever.clear();
        if (edition == 0) return;
        for (Home home : saved) {
            Route route =
                    switch (home.route()) {
                        case Route.InGroup group -> new Route.InGroup(group.engine(), Members.NONE);
                        case Route.OnRing(Ring ring) -> new Route.OnRing(ring.restored());
                    };
            ever.add(new Home(home.group(), home.keyspace(), route));
        }
        editions.add(List.copyOf(ever));
        lastGroup += Gap.GROUPS;
    }

    /** The last membership that the log has applied; none before the first. */
    Members members() {
        return members;
    }

    void membersAre(Members applied) {
        members = applied;
    }

    /** The rules of one ring are those of production. Its oracle judges what comes of them. */
    void changed(Command.ChangeRing change) {
        var directory = new Directory(0, GroupId.FIRST, now(), Zones.NONE);
        List<Home> next = directory.after(change, members).homes();
        if (!next.equals(now())) editions.add(next);
    }

    void requireTrue(NodeId node, Directory shown) {
        int edition = Math.toIntExact(shown.edition());
        InvariantViolation.require(
                edition < editions.size() && editions.get(edition).equals(shown.homes()),
                "%s has %s, and the editions are %s",
                node,
                shown,
                editions);
    }
}
