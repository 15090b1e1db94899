package io.quorate.replica.journal;

import io.quorate.core.NodeId;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;

/** Directories for tests of a journal. */
final class Rosters {
    private Rosters() {}

    static Roster ofNode(Directory directory) {
        return new Roster(directory, new NodeId("n1"));
    }

    /** With the groups from 1 to a number. Each keyspace has the number of its group. */
    static Directory upTo(int last) {
        Keyspace usual = Keyspace.ofDefault(Usage.NONE);
        var route = new Route.InGroup(EngineKind.RAFT, Members.NONE);
        Directory roster = Directory.EMPTY;
        for (int id = 2; id <= last; id++)
            roster = roster.with(Keyspace.decode(id, usual.encode()), route);
        return roster;
    }
}
