package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;

import java.util.ArrayList;
import java.util.List;

/** Which keyspaces have homes, written down a second time and more simply: in every edition. */
final class TrueDirectory {

    private final List<Home> ever = new ArrayList<>();
    private final List<List<Home>> editions = new ArrayList<>(List.of(List.of()));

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
