package io.quorate.boot;

import io.quorate.adapter.metrics.CountedEvent;
import io.quorate.adapter.udp.DatagramCipher;
import io.quorate.adapter.udp.FailureDetector;
import io.quorate.adapter.udp.SwimCodec;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.console.RecentEvents;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.core.swim.Swim;
import io.quorate.core.swim.SwimEffect;
import io.quorate.core.swim.SwimInput;
import io.quorate.core.swim.SwimStatus;
import io.quorate.peer.ProbeLinks;
import io.quorate.replica.api.ReplicaInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Connects the SWIM failure detector to peer links, replicas and logging. Event loop only. */
final class SwimWiring implements FailureDetector.Host, ProbeLinks.Prober {

    private static final Logger LOG = LoggerFactory.getLogger(SwimWiring.class);

    /** The shortest probe period. Faster probes would cost an idle node too much. */
    private static final long PERIOD_NANOS_MIN = 200_000_000;

    /** The probe period is a multiple of the heartbeat, which operators tune to their network. */
    private static final int HEARTBEATS_PER_PERIOD = 4;

    private final NodeContext node;
    private final ProbeLinks links;
    private final long periodNanos;
    private final Swim swim;
    private final DatagramCipher cipher = new DatagramCipher();
    private final FailureDetector detector;

    SwimWiring(NodeContext node) {
        KvdConfig config = node.config();
        long heartbeats = HEARTBEATS_PER_PERIOD * config.consensus().heartbeat().toNanos();
        var codec = new SwimCodec(config.cluster().id());
        this.node = node;
        this.links = node.peers().directory().probes();
        this.periodNanos = Math.max(PERIOD_NANOS_MIN, heartbeats);
        this.swim = new Swim(config.id(), periodNanos, new SplittableRandom());
        this.detector =
                new FailureDetector(
                        node.threads().eventLoop(),
                        node.loop()::guard,
                        swim,
                        codec,
                        config.tls().peer(),
                        cipher,
                        this);
        links.attach(this);
    }

    /** Binds the UDP port with the same number as the TCP peer port. Do not call on the loop. */
    void listen() {
        detector.listen(node.config().addresses().peerListen().toSocketAddress());
    }

    SwimStatus status() {
        return swim.status();
    }

    @Override
    public void probe(List<NodeId> peers) {
        detector.step(new SwimInput.Peers(peers));
    }

    @Override
    public void linked(NodeId peer) {
        detector.step(new SwimInput.Linked(peer));
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        detector.receivedOnLink(from, message);
    }

    @Override
    public Bytes issueKey(NodeId sender) {
        return cipher.issueKey(sender);
    }

    @Override
    public void revokeKey(NodeId sender) {
        cipher.revokeKey(sender);
    }

    @Override
    public void useKey(NodeId receiver, Bytes key) {
        cipher.useKey(receiver, key);
    }

    @Override
    public MemberLiveness on(NodeId peer) {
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
    public List<NodeId> activePeers() {
        return links.activeWithin(periodNanos / 2);
    }

    @Override
    public void livenessChanged(SwimEffect.LivenessChanged change) {
        SwimStatus now = status();
        var suspects = now.all(MemberLiveness.SUSPECT);
        node.loop().postAll(new ReplicaInput.Liveness(suspects, now.all(MemberLiveness.DEAD)));
        if (change.now() == MemberLiveness.SUSPECT) {
            node.metrics().count(CountedEvent.PEER_SUSPECTED);
        } else if (change.now() == MemberLiveness.DEAD) {
            node.metrics().count(CountedEvent.PEER_FOUND_DEAD);
            report(change.member() + " answers no probes, and counts as dead");
        } else if (change.now() == MemberLiveness.ALIVE && change.before() == MemberLiveness.DEAD) {
            report(change.member() + " is alive again");
        }
    }

    private void report(String message) {
        LOG.info("{}", message);
        node.events().add(RecentEvents.Kind.MEMBERS, message);
    }

    @Override
    public void dropped() {
        node.metrics().count(CountedEvent.DATAGRAM_DROPPED);
    }
}
