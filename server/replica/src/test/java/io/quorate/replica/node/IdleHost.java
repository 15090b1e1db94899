package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.planner.DiskUsage;
import io.quorate.replica.placement.PlacementHost;

import java.util.Optional;

/** The node around a reconciler whose cluster has no placed group. */
final class IdleHost implements PlacementHost {

    @Override
    public long repairAfterNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        throw new AssertionError("a cluster without placed groups sends " + message);
    }

    @Override
    public void requestPass() {}

    @Override
    public DiskUsage disk() {
        return DiskUsage.UNKNOWN;
    }

    @Override
    public String hostOf(Member member) {
        return member.id().name();
    }

    @Override
    public Optional<String> siteOf(NodeId node) {
        return Optional.empty();
    }

    @Override
    public int capacity(NodeId node) {
        return Integer.MAX_VALUE;
    }
}
