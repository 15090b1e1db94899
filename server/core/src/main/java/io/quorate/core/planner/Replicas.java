package io.quorate.core.planner;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.PlacementChange;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The replicas of one consensus group, or of one quorum (leaderless) keyspace, in the site (data
 * center) for which moves are being planned.
 */
sealed interface Replicas permits GroupReplicas, RingReplicas {

    GroupId group();

    List<NodeId> nodes();

    /** The number of replicas above the wanted count; negative if some are missing. */
    int surplus();

    /** The nodes whose replicas have no vote. */
    SortedSet<NodeId> learners();

    /** Why a move cannot begin now, whatever its destination; empty if it can begin. */
    Optional<String> whyWait(WantedMove move);

    /** The command that begins a move. {@code to} is empty if a replica is only removed. */
    PlacementChange begin(WantedMove move, Optional<NodeId> to);
}
