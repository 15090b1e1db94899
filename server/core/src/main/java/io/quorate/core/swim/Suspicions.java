package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The suspicion mechanism (SWIM, 4.2): turns gossiped updates into each member's liveness. Before
 * it declares a suspect dead, this member pings it once more itself. So gossip alone, such as stale
 * suspicions after a partition heals, never marks a responsive member as dead.
 */
final class Suspicions {

    private static final class Suspicion {
        private final MemberState suspect;
        private final long sinceNanos;
        private OptionalLong finalPingNanos = OptionalLong.empty();

        Suspicion(MemberState suspect, long sinceNanos) {
            this.suspect = suspect;
            this.sinceNanos = sinceNanos;
        }
    }

    private final SwimTiming timing;
    private final ProbeOrder probeOrder;
    private final GossipQueue gossip;
    private final MessageSender sender;
    private final Consumer<SwimEffect> effects;
    private final Map<NodeId, Suspicion> byMember = new LinkedHashMap<>();

    Suspicions(
            SwimTiming timing,
            ProbeOrder probeOrder,
            GossipQueue gossip,
            MessageSender sender,
            Consumer<SwimEffect> effects) {
        this.timing = timing;
        this.probeOrder = probeOrder;
        this.gossip = gossip;
        this.sender = sender;
        this.effects = effects;
    }

    void receive(long nowNanos, MemberState peer, MemberUpdate update) {
        MemberUpdate before = peer.update;
        peer.update = before.merge(update);
        if (!peer.update.equals(before)) gossip.add(peer.update);
        if (peer.update.isLaterThan(before)) byMember.remove(peer.id);
        if (!peer.update.isAccusation()) {
            setLiveness(peer, MemberLiveness.ALIVE);
        } else if (peer.liveness != MemberLiveness.DEAD) {
            byMember.putIfAbsent(peer.id, new Suspicion(peer, nowNanos));
            setLiveness(peer, MemberLiveness.SUSPECT);
        }
    }

    boolean hasSuspects() {
        return !byMember.isEmpty();
    }

    void remove(MemberState peer) {
        byMember.remove(peer.id);
        gossip.drop(peer.id);
        setLiveness(peer, MemberLiveness.UNKNOWN);
    }

    /**
     * Pings each suspect once more before it is declared dead, because this process was paused and
     * may have missed the ack to its last ping.
     */
    void repeatFinalPings() {
        byMember.values().forEach(each -> each.finalPingNanos = OptionalLong.empty());
    }

    void tick(long nowNanos) {
        for (Suspicion suspicion : List.copyOf(byMember.values())) {
            if (nowNanos - dueNanos(suspicion) < 0) continue;
            MemberState suspect = suspicion.suspect;
            if (suspicion.finalPingNanos.isEmpty()) {
                suspicion.finalPingNanos = OptionalLong.of(nowNanos);
                suspect.transport = SwimTransport.LINK;
                sender.ping(suspect);
            } else {
                byMember.remove(suspect.id);
                setLiveness(suspect, MemberLiveness.DEAD);
            }
        }
    }

    private long dueNanos(Suspicion suspicion) {
        if (suspicion.finalPingNanos.isPresent()) {
            return suspicion.finalPingNanos.getAsLong() + timing.probeTimeoutNanos();
        }
        int accusers = suspicion.suspect.update.accusers().size();
        long end = suspicion.sinceNanos + timing.suspicionNanos(accusers, probeOrder.members());
        return end - timing.periodNanos;
    }

    void arm(Alarm alarm) {
        for (Suspicion suspicion : byMember.values()) alarm.at(dueNanos(suspicion));
    }

    private void setLiveness(MemberState peer, MemberLiveness liveness) {
        if (liveness == peer.liveness) return;
        effects.accept(new SwimEffect.LivenessChanged(peer.id, peer.liveness, liveness));
        peer.liveness = liveness;
    }
}
