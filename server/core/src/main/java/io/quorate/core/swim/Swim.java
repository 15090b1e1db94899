package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.Machine;
import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One member's failure detector. {@link Prober} finds the members that do not respond, and {@link
 * Suspicions} gives them time to refute the suspicion. This class dispatches the inputs, and acks
 * or relays the probes of others.
 */
public final class Swim implements Machine<SwimInput, SwimEffect> {

    private final NodeId self;
    private final SwimTiming timing;
    private final ProbeOrder probeOrder;
    private final MessageSender sender;
    private final Suspicions suspicions;
    private final Prober prober;
    private final List<SwimEffect> effects = new ArrayList<>();
    private long wakeNanos;
    private long refutations;

    /**
     * Creates a member that knows no others yet. It probes every {@code periodNanos}, which must be
     * at least four round trips.
     */
    public Swim(NodeId self, long periodNanos, RandomGenerator random) {
        var gossip = new GossipQueue();
        this.self = self;
        this.timing = new SwimTiming(periodNanos);
        this.probeOrder = new ProbeOrder(random);
        this.sender = new MessageSender(self, probeOrder, gossip, effects::add);
        this.suspicions = new Suspicions(timing, probeOrder, gossip, sender, effects::add);
        this.prober = new Prober(timing, probeOrder, sender, suspicions);
    }

    @Override
    public List<SwimEffect> step(long nowNanos, SwimInput input) {
        if (probeOrder.members() > 1 && nowNanos - wakeNanos > timing.lateNanosMax())
            resume(nowNanos);
        switch (input) {
            case SwimInput.Peers(List<NodeId> peers) -> {
                probeOrder.setMembers(nowNanos, peers).forEach(suspicions::remove);
                prober.begin(nowNanos, List.of());
            }
            case SwimInput.Linked(NodeId peer) -> probeOrder.find(peer).ifPresent(sender::ping);
            case SwimInput.Received(SwimMessage message, SwimTransport transport) -> {
                if (message.to().equals(self)) receive(nowNanos, message, transport);
            }
            case SwimInput.Tick(List<NodeId> activePeers) -> {
                prober.tick(nowNanos, activePeers);
                suspicions.tick(nowNanos);
            }
        }
        var alarm = new Alarm(nowNanos);
        prober.arm(alarm);
        suspicions.arm(alarm);
        wakeNanos = alarm.nanos();
        List<SwimEffect> all = List.copyOf(effects);
        effects.clear();
        return all;
    }

    /** When the next tick is needed. Each step may change it. */
    public long wakeNanos() {
        return wakeNanos;
    }

    /** Restarts probing after this process was paused, since it may have missed acks. */
    private void resume(long nowNanos) {
        timing.worsenHealth();
        suspicions.repeatFinalPings();
        prober.begin(nowNanos, List.of());
    }

    private void receive(long nowNanos, SwimMessage message, SwimTransport transport) {
        boolean hasRefuted = false;
        for (MemberUpdate update : message.updates()) {
            Optional<MemberState> peer = probeOrder.find(update.member());
            if (update.member().equals(self)) hasRefuted |= sender.refute(update);
            else if (peer.isPresent()) suspicions.receive(nowNanos, peer.get(), update);
        }
        switch (message.kind()) {
            case PING -> pinged(message.from(), message.probe(), transport);
            case ACK -> acknowledged(message.from(), message.probe(), transport);
            case RECEIPT -> prober.receiptReceived(message.probe(), message.from());
        }
        if (hasRefuted) refuted(message);
    }

    /**
     * Acks or relays a ping, even from an unknown node: a new member is probed before it has
     * learned the other members from its log.
     */
    private void pinged(NodeId from, Probe probe, SwimTransport transport) {
        if (probe.target().equals(self)) {
            sender.send(from, Kind.ACK, probe, transport);
        } else if (probe.prober().equals(from)) {
            sender.send(from, Kind.RECEIPT, probe, transport);
            sender.send(probe.target(), Kind.PING, probe);
        }
    }

    private void acknowledged(NodeId from, Probe probe, SwimTransport transport) {
        boolean isFirstHand = probe.target().equals(from);
        if (isFirstHand && transport == SwimTransport.DATAGRAM)
            probeOrder.find(from).ifPresent(peer -> peer.transport = transport);
        if (probe.prober().equals(self)) prober.acknowledged(probe);
        else if (isFirstHand) sender.send(probe.prober(), Kind.ACK, probe);
    }

    /**
     * Called after this member has refuted a message that suspects it. Pings the sender at once to
     * deliver the refutation. If the message was itself a ping, the ack delivers the refutation.
     */
    private void refuted(SwimMessage accusing) {
        refutations++;
        timing.worsenHealth();
        if (accusing.kind() != Kind.PING) probeOrder.find(accusing.from()).ifPresent(sender::ping);
    }

    public SwimStatus status() {
        var liveness = new TreeMap<NodeId, MemberLiveness>();
        var byDatagram = new ArrayList<NodeId>();
        for (MemberState peer : probeOrder.peers()) {
            liveness.put(peer.id, peer.liveness);
            if (peer.transport == SwimTransport.DATAGRAM) byDatagram.add(peer.id);
        }
        return new SwimStatus(liveness, byDatagram, timing.healthScore(), refutations);
    }
}
