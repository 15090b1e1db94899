package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Probes one member in each period (SWIM, 3.1). Halfway through, it retries over the link, and indirectly through other members (relays). At the end, it accuses a target that has responded to nobody.
 */
final class Probing {

    private static final int WITNESSES_MAX = 3;

    /** After so many turns a member is probed in any case, to see whether datagrams still pass. */
    private static final int TURNS_SPARED_MAX = 25;

    /**
     * A probe without an ack so far.
     *
     * @param news the target's state when the probe began; a later incarnation has not missed this probe
     */
    private record Open(Probe probe, Peer target, News news) {}

    private final Pace pace;
    private final Circle circle;
    private final LocalHealth health;
    private final Voice voice;
    private final Judging judging;
    private final List<NodeId> silentWitnesses = new ArrayList<>();
    private Optional<Open> open = Optional.empty();
    private OptionalLong halfwayNanos = OptionalLong.empty();
    private OptionalLong endNanos = OptionalLong.empty();

    Probing(Pace pace, Circle circle, LocalHealth health, Voice voice, Judging judging) {
        this.pace = pace;
        this.circle = circle;
        this.health = health;
        this.voice = voice;
        this.judging = judging;
    }

    /** Begins a period. An open probe then counts for nothing. */
    void begin(long nowNanos) {
        begin(nowNanos, List.of());
    }

    private void begin(long nowNanos, List<NodeId> talkers) {
        close();
        endNanos = OptionalLong.empty();
        Optional<Peer> next = circle.next();
        if (next.isEmpty()) return;
        if (needsProbe(next.get(), talkers)) probe(nowNanos, next.get());
        else spare(nowNanos, next.get());
    }

    /** The next turn comes at a multiple of the period, when the node wakes for its heartbeats anyway. */
    private void spare(long nowNanos, Peer target) {
        target.turnsSpared++;
        endNanos = OptionalLong.of(Alarm.nextBeat(nowNanos, pace.periodNanos()));
    }

    /** While all is well, heartbeats are proof enough. So an idle node skips most probes. */
    private boolean needsProbe(Peer target, List<NodeId> talkers) {
        boolean isWell = target.verdict == Verdict.ALIVE && target.way == Way.DATAGRAM;
        return !isWell
                || !talkers.contains(target.id)
                || target.turnsSpared == TURNS_SPARED_MAX
                || health.slowness() > 0
                || judging.hasSuspects();
    }

    private void probe(long nowNanos, Peer target) {
        target.turnsSpared = 0;
        open = Optional.of(new Open(voice.ping(target), target, target.news));
        halfwayNanos = OptionalLong.of(nowNanos + health.patienceNanos() / 2);
        endNanos = OptionalLong.of(nowNanos + health.patienceNanos());
    }

    void acknowledged(Probe probe) {
        if (!isOpen(probe)) return;
        health.improve();
        close();
    }

    void witnessed(Probe probe, NodeId witness) {
        if (isOpen(probe)) silentWitnesses.remove(witness);
    }

    private boolean isOpen(Probe probe) {
        return open.isPresent() && open.get().probe().equals(probe);
    }

    private void close() {
        open = Optional.empty();
        halfwayNanos = OptionalLong.empty();
        silentWitnesses.clear();
    }

    void tick(long nowNanos, List<NodeId> talkers) {
        if (hasCome(halfwayNanos, nowNanos)) {
            halfwayNanos = OptionalLong.empty();
            open.ifPresent(this::tryOtherWays);
        } else if (hasCome(endNanos, nowNanos)) {
            open.ifPresent(missed -> accuse(nowNanos, missed));
            begin(nowNanos, talkers);
        }
    }

    private static boolean hasCome(OptionalLong nanos, long nowNanos) {
        return nanos.isPresent() && nowNanos - nanos.getAsLong() >= 0;
    }

    private void tryOtherWays(Open late) {
        Peer target = late.target();
        target.way = Way.LINK;
        voice.send(target.id, Kind.PING, late.probe());
        silentWitnesses.addAll(circle.witnesses(target, WITNESSES_MAX));
        for (NodeId witness : silentWitnesses) voice.send(witness, Kind.PING, late.probe());
    }

    private void accuse(long nowNanos, Open missed) {
        Peer target = missed.target();
        boolean isNew = nowNanos - target.addedNanos < pace.graceNanos();
        if (isNew && target.verdict == Verdict.UNKNOWN) return;
        if (!silentWitnesses.isEmpty()) health.worsen();
        judging.hear(nowNanos, target, missed.news().accusedBy(missed.probe().prober()));
    }

    void arm(Alarm alarm) {
        halfwayNanos.ifPresent(alarm::at);
        endNanos.ifPresent(alarm::at);
    }
}
