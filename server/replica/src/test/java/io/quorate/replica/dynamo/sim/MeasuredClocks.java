package io.quorate.replica.dynamo.sim;

import io.quorate.core.NodeId;
import io.quorate.core.clock.ClockOffsets;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.dynamo.api.RingValues;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The real {@link ClockOffsets} of one process, with pings that the network delays or loses. */
final class MeasuredClocks {

    private final RingView<?> cluster;
    private final RingMember node;
    private final ClockOffsets offsets = new ClockOffsets();
    private boolean isMember;

    MeasuredClocks(RingView<?> cluster, RingMember node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** Pings the other members for as long as the process lives. */
    void start(BooleanSupplier isAlive) {
        if (cluster.hasAllFeatures) pingWithin(300, isAlive);
    }

    private void pingWithin(long millis, BooleanSupplier isAlive) {
        cluster.time.within(
                millis,
                () -> {
                    if (!isAlive.getAsBoolean()) return;
                    measure();
                    pingWithin(2_000, isAlive);
                });
    }

    /** Takes the pongs of one round. */
    private void measure() {
        List<NodeId> peers = new ArrayList<>(cluster.members);
        isMember = peers.remove(node.id);
        offsets.setPeers(peers);
        for (NodeId id : peers) {
            RingMember peer = cluster.node(id);
            if (peer.replica().isEmpty() || !peer.answersPingOf(node.id)) continue;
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
