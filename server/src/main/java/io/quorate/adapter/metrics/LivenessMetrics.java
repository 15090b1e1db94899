package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.quorate.core.NodeId;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.core.swim.SwimStatus;

import java.util.function.Supplier;

/** The metrics of the failure detector. Safe to share between threads. */
public final class LivenessMetrics {

    private final Counter suspicions;
    private final Counter deaths;
    private final Counter dropped;

    LivenessMetrics(Meters meters, GaugeTables tables, Supplier<SwimStatus> status) {
        suspicions =
                meters.counter("quorate.liveness.suspicions", "How often a peer became a suspect");
        deaths = meters.counter("quorate.liveness.deaths", "How often a peer was found dead");
        dropped =
                meters.counter(
                        "quorate.liveness.dropped",
                        "Datagrams that were foreign, unsealed, altered or repeated");
        meters.counter(
                "quorate.liveness.refutations",
                "Accusations that this node has refuted",
                this,
                () -> status.get().refutations());
        meters.gauge(
                "quorate.liveness.slowness",
                "How much this node doubts itself, from 0 to 8",
                () -> status.get().localHealthScore());
        tables.<NodeId>of(
                        "quorate.peer.",
                        () -> status.get().liveness().keySet(),
                        peer -> Tags.of("peer", peer.name()))
                .flag(
                        "alive",
                        "1 while the peer answers probes",
                        peer -> status.get().on(peer) == MemberLiveness.ALIVE)
                .flag(
                        "dead",
                        "1 while the peer counts as dead",
                        peer -> status.get().on(peer) == MemberLiveness.DEAD)
                .flag(
                        "answers.udp",
                        "1 while the peer answers this node's datagrams",
                        peer -> status.get().byDatagram().contains(peer));
    }

    /** Counts a peer becoming suspect or dead. */
    public void verdictChanged(MemberLiveness verdict) {
        switch (verdict) {
            case SUSPECT -> suspicions.increment();
            case DEAD -> deaths.increment();
            case UNKNOWN, ALIVE -> {}
        }
    }

    /** Counts a dropped datagram that was not a valid message of this cluster. */
    public void dropped() {
        dropped.increment();
    }
}
