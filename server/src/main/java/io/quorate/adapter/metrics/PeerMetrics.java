package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.core.NodeId;
import io.quorate.replica.api.PeerListener;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.snapshot.SnapshotProgress;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The metrics of the other members, one set for each. A member's set is removed when it leaves the
 * cluster. Safe to share between threads.
 */
public final class PeerMetrics implements PeerListener {

    private record OfPeer(Timer roundTrip, Counter sentBytes, Counter dropped) {}

    private final NodeId self;
    private final Meters meters;
    private final LogGrowthTracker logGrowth;
    private final Supplier<ReplicaStatus> status;
    private final Map<NodeId, OfPeer> peers = new ConcurrentHashMap<>();

    /**
     * The peers with an open connection, including non-members: a connection may open before this
     * node learns of a new member, and stays open for a while after a removal.
     */
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();

    PeerMetrics(
            NodeId self,
            Meters meters,
            LogGrowthTracker logGrowth,
            Supplier<ReplicaStatus> status) {
        this.self = self;
        this.meters = meters;
        this.logGrowth = logGrowth;
        this.status = status;
        var table = meters.table("quorate.", peers::keySet, PeerMetrics::labels);
        table.flag(
                "network.active.peers",
                "1 while this node has a connection to the peer",
                connected::contains);
        table.gauge(
                "peer.lag.entries",
                "Entries of this leader's log that the peer has not made durable",
                peer -> lag(peer).entries());
        table.gauge(
                "peer.lag.bytes",
                "About what this leader wrote to its journal for these entries",
                peer -> lag(peer).bytes());
        table.gauge(
                "peer.lag.seconds",
                "For how long the first of them has been in this leader's log",
                peer -> lag(peer).seconds());
        table.gauge(
                "snapshot.send.progress.ratio",
                "How much of a snapshot the peer was sent; NaN if it gets none",
                this::snapshotSendProgress);
    }

    static Tags labels(NodeId peer) {
        return Tags.of("peer", peer.name());
    }

    /** Registers the metrics of new members, and removes the metrics of former ones. */
    public synchronized void members(Collection<NodeId> members) {
        for (NodeId gone : List.copyOf(peers.keySet())) {
            if (members.contains(gone)) continue;
            OfPeer peer = peers.remove(gone);
            List.of(peer.roundTrip, peer.sentBytes, peer.dropped).forEach(meters::remove);
        }
        for (NodeId member : members) {
            if (!member.equals(self)) peers.computeIfAbsent(member, this::register);
        }
    }

    private OfPeer register(NodeId peer) {
        Tags tags = labels(peer);
        return new OfPeer(
                meters.histogram(
                        "quorate.network.peer.round.trip.time",
                        "The way to the peer and back, and what its event loop made it wait",
                        tags),
                meters.counter("quorate.network.peer.sent.bytes", "Of messages to the peer", tags),
                meters.counter(
                        "quorate.network.peer.sent.failures",
                        "Frames dropped because too many bytes waited for the connection",
                        tags));
    }

    /** How far a peer is behind. Only the leader knows; on other nodes all values are NaN. */
    public Lag lag(NodeId peer) {
        var engine = status.get().engine();
        Long matched = engine.matchIndexes().get(peer);
        if (matched == null) return Lag.UNKNOWN;
        return new Lag(
                engine.lastIndex() - matched,
                logGrowth.bytesSince(matched),
                logGrowth.secondsSince(matched, System.nanoTime()));
    }

    public record Lag(double entries, double bytes, double seconds) {
        static final Lag UNKNOWN = new Lag(Double.NaN, Double.NaN, Double.NaN);
    }

    private double snapshotSendProgress(NodeId peer) {
        for (SnapshotProgress progress : status.get().inFlight().sending()) {
            if (progress.peer().equals(peer)) return ratio(progress);
        }
        return Double.NaN;
    }

    static double ratio(SnapshotProgress progress) {
        return progress.bytes() == 0 ? 0 : (double) progress.bytesDone() / progress.bytes();
    }

    @Override
    public void connected(NodeId peer, boolean isConnected) {
        if (isConnected) connected.add(peer);
        else connected.remove(peer);
    }

    @Override
    public void roundTripTook(NodeId peer, long nanos) {
        with(peer, of -> of.roundTrip.record(nanos, TimeUnit.NANOSECONDS));
    }

    @Override
    public void sent(NodeId peer, long bytes) {
        with(peer, of -> of.sentBytes.increment(bytes));
    }

    @Override
    public void dropped(NodeId peer) {
        with(peer, of -> of.dropped.increment());
    }

    private void with(NodeId peer, Consumer<OfPeer> what) {
        Optional.ofNullable(peers.get(peer)).ifPresent(what);
    }
}
