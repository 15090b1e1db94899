package io.quorate.core.swim;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.Timed;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The suspicion mechanism (SWIM, 4.2): turns gossiped updates into each member's liveness. In the last period of each suspicion, this member sends a final ping of its own. So a member that responds to this one is never declared dead on gossip alone, such as the old accusations that cross a partition when it heals.
 */
final class Judging implements Timed {

    private static final class Suspicion {
        private final Peer suspect;
        private final long sinceNanos;
        private OptionalLong lastCallNanos = OptionalLong.empty();

        Suspicion(Peer suspect, long sinceNanos) {
            this.suspect = suspect;
            this.sinceNanos = sinceNanos;
        }
    }

    private final Pace pace;
    private final Circle circle;
    private final LocalHealth health;
    private final Rumours rumours;
    private final Voice voice;
    private final Consumer<SwimEffect> effects;
    private final Map<NodeId, Suspicion> suspicions = new LinkedHashMap<>();

    Judging(
            Pace pace,
            Circle circle,
            LocalHealth health,
            Rumours rumours,
            Voice voice,
            Consumer<SwimEffect> effects) {
        this.pace = pace;
        this.circle = circle;
        this.health = health;
        this.rumours = rumours;
        this.voice = voice;
        this.effects = effects;
    }

    void hear(long nowNanos, Peer peer, News news) {
        News before = peer.news;
        peer.news = before.join(news);
        if (!peer.news.equals(before)) rumours.spread(peer.news);
        if (peer.news.isLaterThan(before)) suspicions.remove(peer.id);
        if (!peer.news.isAccusation()) {
            judge(peer, Verdict.ALIVE);
        } else if (peer.verdict != Verdict.DEAD) {
            suspicions.putIfAbsent(peer.id, new Suspicion(peer, nowNanos));
            judge(peer, Verdict.SUSPECT);
        }
    }

    boolean hasSuspects() {
        return !suspicions.isEmpty();
    }

    /** The peer is no longer a member. */
    void forget(Peer peer) {
        suspicions.remove(peer.id);
        rumours.drop(peer.id);
        judge(peer, Verdict.UNKNOWN);
    }

    /** The acks of the final pings may still be unread, or may have been dropped. */
    void repeatLastCalls() {
        suspicions.values().forEach(each -> each.lastCallNanos = OptionalLong.empty());
    }

    @Override
    public void tick(long nowNanos) {
        for (Suspicion suspicion : List.copyOf(suspicions.values())) {
            if (nowNanos - dueNanos(suspicion) < 0) continue;
            Peer suspect = suspicion.suspect;
            if (suspicion.lastCallNanos.isEmpty()) {
                suspicion.lastCallNanos = OptionalLong.of(nowNanos);
                suspect.way = Way.LINK;
                voice.ping(suspect);
            } else {
                suspicions.remove(suspect.id);
                judge(suspect, Verdict.DEAD);
            }
        }
    }

    private long dueNanos(Suspicion suspicion) {
        if (suspicion.lastCallNanos.isPresent()) {
            return suspicion.lastCallNanos.getAsLong() + health.patienceNanos();
        }
        int accusers = suspicion.suspect.news.accusers().size();
        long end = suspicion.sinceNanos + pace.suspicionNanos(accusers, circle.members());
        return end - pace.periodNanos();
    }

    @Override
    public void arm(Alarm alarm) {
        for (Suspicion suspicion : suspicions.values()) alarm.at(dueNanos(suspicion));
    }

    private void judge(Peer peer, Verdict verdict) {
        if (verdict == peer.verdict) return;
        effects.accept(new SwimEffect.Judged(peer.id, peer.verdict, verdict));
        peer.verdict = verdict;
    }
}
