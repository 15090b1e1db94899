package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.Machine;
import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One member's failure detector. {@link Probing} finds those that do not respond, {@link Judging}
 * gives them time to refute that, and {@link Voice} sends. This class dispatches, and acknowledges the probes of others.
 */
public final class Swim implements Machine<SwimInput, SwimEffect> {

    private final NodeId self;
    private final Pace pace;
    private final Circle circle;
    private final LocalHealth health;
    private final Voice voice;
    private final Judging judging;
    private final Probing probing;
    private final List<SwimEffect> effects = new ArrayList<>();
    private long wakeNanos;
    private long refutations;

    /**
     * Creates a member that knows no others yet.
     *
     * @param periodNanos from one probe to the next; at least four round trips
     */
    public Swim(NodeId self, long periodNanos, RandomGenerator random) {
        var rumours = new Rumours();
        this.self = self;
        this.pace = new Pace(periodNanos);
        this.circle = new Circle(random);
        this.health = new LocalHealth(pace);
        this.voice = new Voice(self, circle, rumours, effects::add);
        this.judging = new Judging(pace, circle, health, rumours, voice, effects::add);
        this.probing = new Probing(pace, circle, health, voice, judging);
    }

    @Override
    public List<SwimEffect> step(long nowNanos, SwimInput input) {
        if (circle.members() > 1 && nowNanos - wakeNanos > pace.lateNanosMax()) resume(nowNanos);
        switch (input) {
            case SwimInput.Peers(List<NodeId> peers) -> {
                circle.become(nowNanos, peers).forEach(judging::forget);
                probing.begin(nowNanos);
            }
            case SwimInput.Linked(NodeId peer) -> circle.find(peer).ifPresent(voice::ping);
            case SwimInput.Received(SwimMessage message, Way way) -> {
                if (message.to().equals(self)) receive(nowNanos, message, way);
            }
            case SwimInput.Tick(List<NodeId> talkers) -> {
                probing.tick(nowNanos, talkers);
                judging.tick(nowNanos);
            }
        }
        var alarm = new Alarm(nowNanos);
        probing.arm(alarm);
        judging.arm(alarm);
        wakeNanos = alarm.nanos();
        List<SwimEffect> all = List.copyOf(effects);
        effects.clear();
        return all;
    }

    /** When the next tick is needed. Each step may change it. */
    public long wakeNanos() {
        return wakeNanos;
    }

    /** This member was paused, so the silence of the others says nothing about them. */
    private void resume(long nowNanos) {
        health.worsen();
        judging.repeatLastCalls();
        probing.begin(nowNanos);
    }

    private void receive(long nowNanos, SwimMessage message, Way way) {
        boolean hasRefuted = false;
        for (News news : message.news()) {
            if (news.member().equals(self)) hasRefuted |= voice.refute(news);
            else circle.find(news.member()).ifPresent(peer -> judging.hear(nowNanos, peer, news));
        }
        switch (message.kind()) {
            case PING -> pinged(message.from(), message.probe(), way);
            case ACK -> acknowledged(message.from(), message.probe(), way);
            case RECEIPT -> probing.witnessed(message.probe(), message.from());
        }
        if (hasRefuted) refuted(message);
    }

    /** Unknown nodes get an ack too: a new member is probed before its log names the others. */
    private void pinged(NodeId from, Probe probe, Way way) {
        if (probe.target().equals(self)) {
            voice.send(from, Kind.ACK, probe, way);
        } else if (probe.prober().equals(from)) {
            voice.send(from, Kind.RECEIPT, probe, way);
            voice.send(probe.target(), Kind.PING, probe);
        }
    }

    private void acknowledged(NodeId from, Probe probe, Way way) {
        boolean isFirstHand = probe.target().equals(from);
        if (isFirstHand && way == Way.DATAGRAM) circle.find(from).ifPresent(peer -> peer.way = way);
        if (probe.prober().equals(self)) probing.acknowledged(probe);
        else if (isFirstHand) voice.send(probe.prober(), Kind.ACK, probe);
    }

    /** The sender of an accusation gets the refutation at once. The ack of a ping already carries it. */
    private void refuted(SwimMessage accusing) {
        refutations++;
        health.worsen();
        if (accusing.kind() != Kind.PING) circle.find(accusing.from()).ifPresent(voice::ping);
    }

    /** What this member knows now. */
    public SwimStatus status() {
        var verdicts = new TreeMap<NodeId, Verdict>();
        var byDatagram = new ArrayList<NodeId>();
        for (Peer peer : circle.peers()) {
            verdicts.put(peer.id, peer.verdict);
            if (peer.way == Way.DATAGRAM) byDatagram.add(peer.id);
        }
        return new SwimStatus(verdicts, byDatagram, health.slowness(), refutations);
    }
}
