package io.quorate.replica.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.planner.DiskUsage;

import java.util.Optional;

/** What placed groups need from the node around them. Called only on the event loop. */
public interface PlacementHost {

    /** The time between two reports of a node, unless something has changed. */
    long REPORT_NANOS = 2_000_000_000L;

    default long reportNanos() {
        return REPORT_NANOS;
    }

    /** How long a node must be silent until its replicas are made again elsewhere. */
    long repairAfterNanos();

    /** Queues a message for a node. It leaves at the end of the next pass over the replicas. */
    void send(GroupId group, NodeId to, PeerMessage message);

    /** Asks for a pass over the replicas, after which the reconciler runs. */
    void requestPass();

    DiskUsage disk();

    /** The machine that a member runs on. */
    String hostOf(Member member);

    /** The site that a node has announced, if it has connected since this node started. */
    Optional<String> siteOf(NodeId node);

    /** How many groups and rings a node can hold, with group 1. */
    int capacity(NodeId node);
}
