package io.quorate.boot;

import io.quorate.boot.config.KvdConfig;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.planner.DiskUsage;
import io.quorate.peer.GrpcPeers;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.wire.Address;

import java.util.Optional;

/** Connects placed groups to the node's links and its disk. */
record PlacementWiring(KvdConfig config, NodeThreads threads, GrpcPeers peers)
        implements PlacementHost {

    @Override
    public long repairAfterNanos() {
        return config.cluster().repairAfter().toNanos();
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        peers.send(group, to, message);
    }

    @Override
    public void requestPass() {
        threads.loop().schedulePass();
    }

    @Override
    public DiskUsage disk() {
        return threads.replicas().diskUsage();
    }

    @Override
    public String hostOf(Member member) {
        String address = member.address();
        return peers.directory()
                .host(member.id())
                .orElseGet(
                        () -> Address.isValid(address) ? Address.parse(address).host() : address);
    }

    @Override
    public Optional<String> siteOf(NodeId node) {
        return Optional.ofNullable(
                node.equals(config.id())
                        ? config.node().site()
                        : peers.directory().sites().get(node));
    }

    @Override
    public int capacity(NodeId node) {
        return peers.directory().capacity(node).stores();
    }
}
