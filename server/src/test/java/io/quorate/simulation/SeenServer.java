package io.quorate.simulation;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

/** A node under Raft, with its log as handed to its disk. */
final class SeenServer extends Seen {

    final NodeLog log;

    /** Who the members were when the turn was about to end, and to commit what it could. */
    Members deciding = Members.NONE;

    SeenServer(NodeId id, NodeLog log) {
        super(id);
        this.log = log;
    }
}
