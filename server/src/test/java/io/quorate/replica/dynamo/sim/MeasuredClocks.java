package io.quorate.replica.dynamo.sim;

import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockOffsets;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingValues;

import java.util.ArrayList;
import java.util.List;

/** The real {@link ClockOffsets} of one process, with pings that the network delays or loses. */
final class MeasuredClocks {

    private final RingCluster cluster;
    private final RingNode node;
    private final ClockOffsets offsets = new ClockOffsets();
    private boolean isMember;

    MeasuredClocks(RingCluster cluster, RingNode node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** Takes the pongs of one round. */
    void measure() {
        List<NodeId> peers = new ArrayList<>(cluster.members);
        isMember = peers.remove(node.id);
        offsets.setPeers(peers);
        for (NodeId id : peers) {
            RingNode peer = cluster.node(id);
            if (peer.replica().isEmpty()
                    || peer.isPaused
                    || cluster.loss.loses(peer, node, new RingMessage.HintsWait())) continue;
            long there = cluster.time.random.nextLong(1 + cluster.networkMillis);
            long back = cluster.time.random.nextLong(1 + cluster.networkMillis);
            offsets.add(
                    id,
                    nanos() - (there + back) * 1_000_000,
                    nanos(),
                    (peer.wallMillis() - back) * 1_000);
        }
    }

    /** In whole milliseconds, as the wall clocks. */
    private long nanos() {
        return cluster.time.millis() * 1_000_000;
    }

    ClockReading read() {
        if (!cluster.hasAllFeatures) return RingValues.exactTime(node.wallMillis());
        return isMember
                ? offsets.read(nanos(), node.wallMillis() * 1_000)
                : ClockReading.unchecked(node.wallMillis());
    }
}
