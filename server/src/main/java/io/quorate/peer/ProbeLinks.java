package io.quorate.peer;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.swim.MemberLiveness;
import io.quorate.peer.v1.PeerFrame;
import io.quorate.transport.Payloads;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Connects the peer links to the SWIM failure detector. The links tell the detector which members
 * understand probes, and supply addresses that the handshake has verified. Where UDP is blocked,
 * they also carry the detector's messages. Owned by the event loop.
 */
public final class ProbeLinks {

    public interface Prober {

        void probe(List<NodeId> peers);

        void linked(NodeId peer);

        void received(NodeId from, ByteBuffer message);

        /** Generates the key for the datagrams from a node that has connected over TLS. */
        Bytes issueKey(NodeId sender);

        /** Revokes a node's datagram key, because its link has ended. */
        void revokeKey(NodeId sender);

        /** Sets the encryption key for datagrams to a node. Empty bytes mean no key. */
        void useKey(NodeId receiver, Bytes key);

        /** The detector's view of whether a node is alive. */
        MemberLiveness on(NodeId peer);
    }

    private final Map<NodeId, PeerLink> open = new TreeMap<>();
    private final Map<NodeId, Long> lastReceivedNanos = new TreeMap<>();
    private Optional<Prober> prober = Optional.empty();
    private List<NodeId> probed = List.of();

    /** Sets the SWIM failure detector. Call this before the event loop starts. */
    public void attach(Prober detector) {
        prober = Optional.of(detector);
    }

    /** Sets the members to probe. Does nothing if they have not changed. */
    void setMembers(List<NodeId> peers) {
        if (peers.equals(probed) || prober.isEmpty()) return;
        probed = peers;
        prober.get().probe(peers);
        peers.stream().filter(open::containsKey).forEach(prober.get()::linked);
    }

    void opened(NodeId peer, PeerLink link, ByteString key) {
        open.put(peer, link);
        prober.ifPresent(detector -> detector.useKey(peer, Payloads.fromWire(key)));
        prober.ifPresent(detector -> detector.linked(peer));
    }

    void closed(NodeId peer) {
        open.remove(peer);
        lastReceivedNanos.remove(peer);
        prober.ifPresent(detector -> detector.useKey(peer, Bytes.EMPTY));
    }

    ByteString issueKey(NodeId sender) {
        return Payloads.toWire(
                prober.map(detector -> detector.issueKey(sender)).orElse(Bytes.EMPTY));
    }

    void revokeKey(NodeId sender) {
        prober.ifPresent(detector -> detector.revokeKey(sender));
    }

    void received(NodeId from, PeerFrame frame) {
        ByteString probe = frame.getProbe();
        if (!probe.isEmpty()) {
            prober.ifPresent(detector -> detector.received(from, probe.asReadOnlyByteBuffer()));
        } else if (open.containsKey(from)) {
            lastReceivedNanos.put(from, System.nanoTime());
        }
    }

    /** The peers that have sent anything other than a probe in the last {@code nanos}. */
    public List<NodeId> activeWithin(long nanos) {
        long now = System.nanoTime();
        lastReceivedNanos.values().removeIf(heard -> now - heard > nanos);
        return List.copyOf(lastReceivedNanos.keySet());
    }

    /** The socket address of a node; empty unless the link to it is open. */
    public Optional<InetSocketAddress> addressOf(NodeId peer) {
        return Optional.ofNullable(open.get(peer)).flatMap(PeerLink::remoteSocket);
    }

    /** Sends a probe message to a peer. Drops the message if no link to that peer is open. */
    public void send(NodeId peer, ByteBuffer message) {
        if (open.containsKey(peer)) open.get(peer).sendProbe(ByteString.copyFrom(message));
    }

    public MemberLiveness on(NodeId peer) {
        return prober.map(detector -> detector.on(peer)).orElse(MemberLiveness.UNKNOWN);
    }
}
