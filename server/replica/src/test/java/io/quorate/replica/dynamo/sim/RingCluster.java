package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingAlteration;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingValues;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.RingEnvelopeCodec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Simulated nodes with one ring, the network between them, and the directory. */
public final class RingCluster extends RingView<RingNode> {

    /** Says which messages the network loses. */
    public interface Loss {
        Loss NONE = (_, _, _) -> false;

        boolean loses(RingNode from, RingNode to, RingMessage message);
    }

    /** The cluster version that nodes are told when they start. */
    public int version = ClusterVersion.NEWEST;

    public RingObserver observer = new RingObserver() {};
    public Supplier<RingMemory> memory = RingValues::memory;
    public Loss loss = Loss.NONE;

    int fsyncMillis = 1;
    public boolean hasDirectory = true;

    /** Of all messages and their times. */
    long hash;

    /** The first nodes are the replicas. */
    public RingCluster(Timeline time, int size, RingSettings settings, RingLimits limits) {
        super(time, limits);
        for (int number = 1; number <= size; number++) members.add(new NodeId("n" + number));
        Bytes secret =
                new RowWriter(Ring.SECRET_BYTES)
                        .fixedLong(0)
                        .fixedLong(time.random.nextLong())
                        .done();
        ring = Ring.create(settings, secret, members, Zones.NONE);
        for (NodeId member : members) nodes.add(new RingNode(this, member));
        nodes.forEach(RingNode::start);
    }

    /** A batch of which a test loses some messages travels as the single messages that are left. */
    void send(RingNode from, RingNode to, RingEnvelope envelope) {
        List<RingEnvelope> parts = envelope.unbatched();
        List<RingEnvelope> left = new ArrayList<>();
        for (RingEnvelope part : parts) {
            observer.sent(from, part.message());
            if (!loss.loses(from, to, part.message())) left.add(part);
        }
        if (left.size() == parts.size()) transmit(from, to, envelope);
        else left.forEach(part -> transmit(from, to, part));
    }

    /** Each message goes through its codec, and may overtake others. */
    private void transmit(RingNode from, RingNode to, RingEnvelope envelope) {
        Bytes bytes = RingEnvelopeCodec.encode(envelope);
        RingEnvelope decoded = RingEnvelopeCodec.decode(bytes).orElseThrow();
        assertEquals(envelope, decoded);
        assertTrue(bytes.size() <= envelope.bytes(), () -> envelope + " is larger than it says");
        hash = 31 * hash + bytes.hashCode() + time.nanos();
        time.trace(() -> from + " > " + to + " " + envelope);
        time.within(networkMillis, () -> to.post(new ReplicaInput.FromPeer(from.id, decoded)));
    }

    /** Separates some nodes from the others, in place of any earlier loss. */
    public void cutOff(RingNode... side) {
        List<RingNode> apart = List.of(side);
        loss = (from, to, _) -> apart.contains(from) != apart.contains(to);
    }

    public void heal() {
        loss = Loss.NONE;
    }

    public void propose(RingChange change) {
        if (!hasDirectory) return;
        time.within(
                networkMillis,
                () -> {
                    Ring before = ring;
                    setRing(ring.after(change, members, Zones.NONE));
                    for (NodeId leaver : before.at(Ring.Stage.LEAVING)) {
                        if (members.contains(leaver) && !ring.holders().contains(leaver))
                            observer.left(node(leaver));
                    }
                    if (!ring.equals(before)) announce();
                });
    }

    /** Begins to lead the ring to these settings, on these members. */
    public void alter(int copies, int r, int w, List<NodeId> replicas) {
        var settings = new RingSettings(copies, r, w, ring.settings().conflict());
        setRing(RingAlteration.begin(ring, new Ring.Target(settings, replicas)));
        announce();
    }

    /** Removes a member, which goes on running and is not told, and adds a new one. */
    public RingNode replace(RingNode old) {
        var fresh = new RingNode(this, new NodeId("n" + (nodes.size() + 1)));
        nodes.add(fresh);
        members.remove(old.id);
        members.add(fresh.id);
        old.losses++;
        fresh.start();
        announce();
        return fresh;
    }

    public void announce() {
        for (NodeId member : members)
            time.within(10L * networkMillis, () -> sendUpdate(node(member)));
    }

    private void sendUpdate(RingNode node) {
        node.roster = ring;
        node.post(new ReplicaInput.RingUpdate(new ClusterUpdate.RingChanged(ring)));
        node.post(
                new ReplicaInput.RingUpdate(
                        new ClusterUpdate.MembersChanged(List.copyOf(members))));
    }
}
