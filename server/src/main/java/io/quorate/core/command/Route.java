package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;

/** How the members replicate a keyspace that does not live in group 1. */
public sealed interface Route {

    /**
     * By a consensus group of its own.
     *
     * @param founders the members with which the group began. Empty in a restored cluster, whose
     *     first members begin all its groups
     */
    record InGroup(EngineKind engine, Members founders) implements Route {

        /**
         * The members with which a node begins the group; none if it has to wait until it is added.
         *
         * @param ofCluster those with which it began group 1
         */
        public Members firstMembers(NodeId node, Members ofCluster) {
            Members first = founders.isEmpty() ? ofCluster : founders;
            return first.find(node).isPresent() ? first : Members.NONE;
        }
    }

    /** By quorums, without a leader. */
    record OnRing(Ring ring) implements Route {}
}
