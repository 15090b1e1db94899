package io.quorate.core.swim;

import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimMessage.Kind;

import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends this member's messages. It owns the incarnation, and gives each message its updates and its transport. */
final class Voice {

    private final Circle circle;
    private final Rumours rumours;
    private final Consumer<SwimEffect> effects;
    private News own;
    private int probes;

    Voice(NodeId self, Circle circle, Rumours rumours, Consumer<SwimEffect> effects) {
        this.own = News.alive(self, 0);
        this.circle = circle;
        this.rumours = rumours;
        this.effects = effects;
    }

    /**
     * Refutes an accusation of this member with a higher incarnation, unless it has done so before. The accusation says which
     * incarnation it takes, so none has to survive a restart.
     */
    boolean refute(News news) {
        if (!news.isAccusation() || own.isLaterThan(news)) return false;
        own = News.alive(own.member(), news.incarnation() + 1);
        return true;
    }

    /** Begins a probe. It always tries a datagram, to learn whether datagrams pass. */
    Probe ping(Peer target) {
        var probe = new Probe(own.member(), target.id, ++probes);
        send(target.id, Kind.PING, probe, Way.DATAGRAM);
        if (target.way == Way.LINK) send(target.id, Kind.PING, probe, Way.LINK);
        return probe;
    }

    /** Sends to a member over the transport that works. */
    void send(NodeId to, Kind kind, Probe probe) {
        circle.find(to).ifPresent(peer -> send(to, kind, probe, peer.way));
    }

    /**
     * A suspect learns of the suspicion from every message (Lifeguard, IV.C). Prober and relay
     * tell each other what they know of the target. So nothing depends on the luck of gossip.
     */
    void send(NodeId to, Kind kind, Probe probe, Way way) {
        var news = new ArrayList<News>();
        news.add(own);
        newsOf(to).filter(News::isAccusation).ifPresent(news::add);
        if (!to.equals(probe.target())) newsOf(probe.target()).ifPresent(news::add);
        rumours.addTo(news, circle.members());
        effects.accept(
                new SwimEffect.Send(new SwimMessage(own.member(), to, kind, probe, news), way));
    }

    private Optional<News> newsOf(NodeId member) {
        return circle.find(member)
                .filter(peer -> peer.verdict != Verdict.UNKNOWN)
                .map(peer -> peer.news);
    }
}
