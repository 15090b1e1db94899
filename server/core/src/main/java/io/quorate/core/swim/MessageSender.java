package io.quorate.core.swim;

import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends this member's SWIM messages. It owns the member's incarnation number, and picks each
 * message's piggybacked gossip and its transport.
 */
final class MessageSender {

    private final ProbeOrder probeOrder;
    private final GossipQueue gossip;
    private final Consumer<SwimEffect> effects;
    private MemberUpdate own;
    private int probes;

    MessageSender(
            NodeId self, ProbeOrder probeOrder, GossipQueue gossip, Consumer<SwimEffect> effects) {
        this.own = MemberUpdate.alive(self, 0);
        this.probeOrder = probeOrder;
        this.gossip = gossip;
        this.effects = effects;
    }

    /**
     * Refutes a suspicion that this member has failed. Raises this member's incarnation number
     * above the suspicion's number, unless it is already higher. A restarted member recovers its
     * incarnation number this way, so the number need not be persisted.
     */
    boolean refute(MemberUpdate update) {
        if (!update.isAccusation() || own.isLaterThan(update)) return false;
        own = MemberUpdate.alive(own.member(), update.incarnation() + 1);
        return true;
    }

    /** Sends a ping. It always tries UDP too, to learn whether the network passes datagrams. */
    Probe ping(MemberState target) {
        var probe = new Probe(own.member(), target.id, ++probes);
        send(target.id, Kind.PING, probe, SwimTransport.DATAGRAM);
        if (target.transport == SwimTransport.LINK)
            send(target.id, Kind.PING, probe, SwimTransport.LINK);
        return probe;
    }

    /** Sends a message over UDP if that is known to work, else over the peer connection. */
    void send(NodeId to, Kind kind, Probe probe) {
        probeOrder.find(to).ifPresent(peer -> send(to, kind, probe, peer.transport));
    }

    /**
     * Sends a message with piggybacked gossip. If the receiver is suspected, the message always
     * says so, to let the receiver refute the suspicion (Lifeguard, IV.C). In an indirect probe,
     * the message also carries the probed member's state.
     */
    void send(NodeId to, Kind kind, Probe probe, SwimTransport transport) {
        var updates = new ArrayList<MemberUpdate>();
        updates.add(own);
        updateOf(to).filter(MemberUpdate::isAccusation).ifPresent(updates::add);
        if (!to.equals(probe.target())) updateOf(probe.target()).ifPresent(updates::add);
        gossip.addTo(updates, probeOrder.members());
        var message = new SwimMessage(own.member(), to, kind, probe, updates);
        effects.accept(new SwimEffect.Send(message, transport));
    }

    private Optional<MemberUpdate> updateOf(NodeId member) {
        return probeOrder
                .find(member)
                .filter(peer -> peer.liveness != MemberLiveness.UNKNOWN)
                .map(peer -> peer.update);
    }
}
