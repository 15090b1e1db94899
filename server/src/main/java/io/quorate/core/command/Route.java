package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;

/** How the members replicate a keyspace that does not live in group 1. */
public sealed interface Route {

    /**
     * The keyspace has its own consensus group.
     *
     * @param founders the group's initial members. Empty in a restored cluster, where all groups
     *     start with the cluster's initial members
     */
    record InGroup(EngineKind engine, Members founders) implements Route {

        /**
         * The initial members with which a node starts the group; none if the node must wait to be
         * added.
         *
         * @param ofCluster the node's initial members of group 1
         */
        public Members firstMembers(NodeId node, Members ofCluster) {
            Members first = founders.isEmpty() ? ofCluster : founders;
            return first.find(node).isPresent() ? first : Members.NONE;
        }
    }

    /** The keyspace is replicated by quorums, without a leader. */
    record OnRing(Ring ring) implements Route {}
}
