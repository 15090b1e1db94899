package io.quorate.simulation.check;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

/** A node under Raft, with its log as handed to its disk. */
final class ObservedRaftNode extends ObservedNode {

    final ObservedLog log;

    /** Who the members were when the turn was about to end, and to commit what it could. */
    Members deciding = Members.NONE;

    ObservedRaftNode(NodeId id, ObservedLog log) {
        super(id);
        this.log = log;
    }
}
