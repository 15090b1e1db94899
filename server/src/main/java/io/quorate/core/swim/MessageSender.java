package io.quorate.core.swim;

import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends this member's messages. It owns the incarnation, and gives each message its updates and its
 * transport.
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
     * Refutes an accusation of this member with a higher incarnation, unless it has done so before.
     * The accusation says which incarnation it takes, so none has to survive a restart.
     */
    boolean refute(MemberUpdate news) {
        if (!news.isAccusation() || own.isLaterThan(news)) return false;
        own = MemberUpdate.alive(own.member(), news.incarnation() + 1);
        return true;
    }

    /** Begins a probe. It always tries a datagram, to learn whether datagrams pass. */
    Probe ping(MemberState target) {
        var probe = new Probe(own.member(), target.id, ++probes);
        send(target.id, Kind.PING, probe, SwimTransport.DATAGRAM);
        if (target.transport == SwimTransport.LINK)
            send(target.id, Kind.PING, probe, SwimTransport.LINK);
        return probe;
    }

    /** Sends to a member over the transport that works. */
    void send(NodeId to, Kind kind, Probe probe) {
        probeOrder.find(to).ifPresent(peer -> send(to, kind, probe, peer.transport));
    }

    /**
     * A suspect learns of the suspicion from every message (Lifeguard, IV.C). Prober and relay tell
     * each other what they know of the target. So nothing depends on the luck of gossip.
     */
    void send(NodeId to, Kind kind, Probe probe, SwimTransport transport) {
        var news = new ArrayList<MemberUpdate>();
        news.add(own);
        updateOf(to).filter(MemberUpdate::isAccusation).ifPresent(news::add);
        if (!to.equals(probe.target())) updateOf(probe.target()).ifPresent(news::add);
        gossip.addTo(news, probeOrder.members());
        effects.accept(
                new SwimEffect.Send(
                        new SwimMessage(own.member(), to, kind, probe, news), transport));
    }

    private Optional<MemberUpdate> updateOf(NodeId member) {
        return probeOrder
                .find(member)
                .filter(peer -> peer.liveness != MemberLiveness.UNKNOWN)
                .map(peer -> peer.update);
    }
}
