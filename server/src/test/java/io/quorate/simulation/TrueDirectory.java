package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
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

/** Which keyspaces have homes, written down a second time and more simply: in every edition. */
final class TrueDirectory {

    private final List<Home> ever = new ArrayList<>();
    private final List<List<Home>> editions = new ArrayList<>(List.of(List.of()));

    private Members members = Members.NONE;

    /** All homes that were made, from group 2 on. */
    List<Home> ever() {
        return ever;
    }

    List<Home> now() {
        return editions.getLast();
    }

    void made(Keyspace keyspace, Route route) {
        ever.add(new Home(new GroupId(ever.size() + 2), keyspace, route));
        List<Home> next = new ArrayList<>(now());
        next.add(ever.getLast());
        editions.add(next);
    }

    void deleted(int keyspace) {
        List<Home> next = new ArrayList<>(now());
        if (next.removeIf(home -> home.keyspace().id() == keyspace)) editions.add(next);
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
