package io.quorate.replica.placement;

import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.ReplicaSetSync;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.planner.DiskUsage;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** The messages about placed groups. Only a cluster that uses placement sends them. */
public sealed interface PlacementMessage extends PeerMessage {

    /**
     * A node's report to all others.
     *
     * @param knowsFirstLeader whether the node knows a leader of group 1
     * @param replicas its replicas of placed groups and rings
     */
    record Report(
            DiskUsage disk, boolean knowsFirstLeader, SortedMap<GroupId, ReplicaReport> replicas)
            implements PlacementMessage {

        @Override
        public int bytes() {
            return 32 + 96 * replicas.size();
        }
    }

    /** One replica of a report. {@code leadership} is present if it leads its group. */
    record ReplicaReport(long storeBytes, Optional<Leadership> leadership) {}

    /**
     * What the leader of a placed group has applied.
     *
     * @param contents empty once the group has deleted its keyspace
     * @param move the number of the last move that the leader's node knows
     * @param progress how far that move is
     * @param voters the nodes that vote in the group
     */
    record Leadership(
            long term,
            Optional<Contents> contents,
            long rightsVersion,
            long move,
            ReplicaSetSync.Progress progress,
            SortedSet<NodeId> voters) {}

    /** What only a keyspace's own group knows of it. */
    record Contents(KeyspaceLimits limits, Usage usage, long revision) {}

    /** The planner asks the leader of the message's group to hand over to the replica on a node. */
    record TransferLeadership(NodeId to) implements PlacementMessage {

        @Override
        public int bytes() {
            return 16 + NodeId.CHARACTERS_MAX;
        }
    }
}
