package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.dynamo.Surroundings;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.Arrival;

import java.util.List;
import java.util.function.Supplier;

/** Simulated nodes with one ring, the network between them, and the directory. */
final class RingCluster extends RingView<RingNode> {

    /** Says which messages the network loses. */
    interface Loss {
        Loss NONE = (_, _, _) -> false;

        boolean loses(RingNode from, RingNode to, Message message);
    }

    /** The cluster version that nodes are told when they start. */
    int version = ClusterVersion.NEWEST;

    RingWatcher watcher = new RingWatcher() {};
    Supplier<RingMemory> memory = RingMemory::defaults;
    Loss loss = Loss.NONE;
    int networkMillis = 1;
    int forceMillis = 1;
    boolean hasDirectory = true;

    /** Of all messages and their times. */
    long hash;

    /** The first nodes are the replicas. */
    RingCluster(Timeline time, int size, RingSettings settings, RingLimits limits) {
        super(time, limits);
        for (int number = 1; number <= size; number++) members.add(new NodeId("n" + number));
        Bytes secret =
                new RowWriter(Ring.SECRET_BYTES)
                        .fixedLong(0)
                        .fixedLong(time.random.nextLong())
                        .done();
        ring = Ring.found(settings, secret, members, Zones.NONE);
        for (NodeId member : members) nodes.add(new RingNode(this, member));
        nodes.forEach(RingNode::start);
    }

    /** Each message goes through its codec, and may overtake others. */
    void send(RingNode from, RingNode to, Letter letter) {
        watcher.sent(from, letter.message());
        if (loss.loses(from, to, letter.message())) return;
        Bytes bytes = LetterCodec.encode(letter);
        Letter decoded = LetterCodec.decode(bytes).orElseThrow();
        assertEquals(letter, decoded);
        assertTrue(bytes.size() <= letter.bytes(), () -> letter + " is larger than it says");
        hash = 31 * hash + bytes.hashCode() + time.nanos();
        time.trace(() -> from + " > " + to + " " + letter);
        time.within(networkMillis, () -> to.post(new Arrival.FromPeer(from.id, decoded)));
    }

    /** Separates some nodes from the others, in place of any earlier loss. */
    void cutOff(RingNode... side) {
        List<RingNode> apart = List.of(side);
        loss = (from, to, _) -> apart.contains(from) != apart.contains(to);
    }

    void heal() {
        loss = Loss.NONE;
    }

    void propose(RingChange change) {
        if (!hasDirectory) return;
        time.within(
                networkMillis,
                () -> {
                    Ring before = ring;
                    ring = ring.after(change, members, Zones.NONE);
                    if (!ring.equals(before)) announce();
                });
    }

    /** Removes a member, which goes on running and is not told, and adds a new one. */
    RingNode replace(RingNode old) {
        var fresh = new RingNode(this, new NodeId("n" + (nodes.size() + 1)));
        nodes.add(fresh);
        members.remove(old.id);
        members.add(fresh.id);
        old.losses++;
        fresh.start();
        announce();
        return fresh;
    }

    void announce() {
        for (NodeId member : members) time.within(10L * networkMillis, () -> tell(node(member)));
    }

    private void tell(RingNode node) {
        node.roster = ring;
        node.post(new Arrival.AroundRing(new Surroundings.RingIs(ring)));
        node.post(new Arrival.AroundRing(new Surroundings.MembersAre(List.copyOf(members))));
    }
}
