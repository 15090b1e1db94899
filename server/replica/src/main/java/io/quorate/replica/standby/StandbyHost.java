package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.placement.NodeReports;

import java.util.Map;
import java.util.Set;

/** What the {@link StandbyDriver} needs from its node. Called on the event loop. */
public interface StandbyHost {

    long nowNanos();

    void post(GroupId group, ReplicaInput input);

    /** Sends a message straight to a peer. It may be lost. */
    void send(GroupId group, NodeId to, PeerMessage message);

    /** This node, and the peers with an open connection whose handshake it has accepted. */
    Set<NodeId> connected();

    /** The newest keyspace directory that this node has seen. */
    Directory directory();

    /** The keyspace directory that is on this node's disk. */
    Directory storedDirectory();

    /** What the nodes have reported about placed groups. */
    NodeReports reports();

    /** The sites that peers have announced in their handshakes. */
    Map<NodeId, String> announcedSites();

    /** Whether this node was removed from the cluster, as its log or a member says. */
    boolean isRemoved();

    /** Whether the disk has room for a promotion, which may use the reserve of a full disk. */
    boolean hasSpace();

    /** Stores a state durably, however long that takes, and then runs an action on the loop. */
    void store(PromotionState state, Runnable whenDurable);

    /** Stops this node, and starts it again from its disk. */
    void restart();
}
