package io.quorate.boot;

import io.quorate.adapter.grpc.peer.ProbeLinks;
import io.quorate.adapter.udp.Detector;
import io.quorate.adapter.udp.SwimCodec;
import io.quorate.core.NodeId;
import io.quorate.core.swim.Swim;
import io.quorate.core.swim.SwimEffect;
import io.quorate.core.swim.SwimInput;
import io.quorate.core.swim.SwimStatus;
import io.quorate.core.swim.Verdict;
import io.quorate.core.swim.Way;
import io.quorate.replica.Arrival;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Connects the SWIM failure detector to the peer links, the replicas and the log. Owned by the loop. */
final class Lookout implements Detector.Host, ProbeLinks.Prober {

    private static final Logger LOG = LoggerFactory.getLogger(Lookout.class);

    /** Faster probes would cost an idle node more than they are worth. */
    private static final long PERIOD_NANOS_MIN = 200_000_000;

    /** A heartbeat is at least a round trip, so operators of slow networks have set it. */
    private static final int HEARTBEATS_PER_PERIOD = 4;

    private final Commons node;
    private final ProbeLinks links;
    private final long periodNanos;
    private final Swim swim;
    private final Detector detector;

    Lookout(Commons node) {
        KvdConfig config = node.config();
        long heartbeats = HEARTBEATS_PER_PERIOD * config.consensus().heartbeat().toNanos();
        var codec = new SwimCodec(config.cluster().id());
        this.node = node;
        this.links = node.peers().directory().probes();
        this.periodNanos = Math.max(PERIOD_NANOS_MIN, heartbeats);
        this.swim = new Swim(config.id(), periodNanos, new SplittableRandom());
        this.detector = new Detector(node.eventLoop(), node.loop()::guard, swim, codec, this);
        links.serve(this);
    }

    /** Takes the UDP port that has the number of the peers' TCP port. Not on the loop. */
    void listen() {
        detector.listen(node.config().addresses().peerListen().toSocketAddress());
    }

    SwimStatus status() {
        return swim.status();
    }

    @Override
    public void probe(List<NodeId> peers) {
        detector.take(new SwimInput.Peers(peers));
    }

    @Override
    public void linked(NodeId peer) {
        detector.take(new SwimInput.Linked(peer));
    }

    @Override
    public void received(ByteBuffer message) {
        detector.received(message, Way.LINK);
    }

    @Override
    public Verdict on(NodeId peer) {
        return status().on(peer);
    }

    @Override
    public Optional<InetSocketAddress> addressOf(NodeId member) {
        return links.addressOf(member);
    }

    @Override
    public void sendOnLink(NodeId member, ByteBuffer message) {
        links.send(member, message);
    }

    @Override
    public List<NodeId> talkers() {
        return links.heardWithin(periodNanos / 2);
    }

    @Override
    public void judged(SwimEffect.Judged change) {
        SwimStatus now = status();
        node.loop().postAll(new Arrival.Liveness(now.all(Verdict.SUSPECT), now.all(Verdict.DEAD)));
        node.metrics().liveness().judged(change.now());
        if (change.now() == Verdict.DEAD) {
            tell(change.member() + " answers no probes, and counts as dead");
        } else if (change.now() == Verdict.ALIVE && change.before() == Verdict.DEAD) {
            tell(change.member() + " is alive again");
        }
    }

    private void tell(String sentence) {
        LOG.info("{}", sentence);
        node.happenings().add(Happenings.Kind.MEMBERS, sentence);
    }

    @Override
    public void dropped() {
        node.metrics().liveness().dropped();
    }
}
