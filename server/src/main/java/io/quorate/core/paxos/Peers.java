package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Membership.Purpose;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The progress of each node that a leader replicates to: the other members, and removed ones until they know it. */
final class Peers {

    /** For how many timeouts after a change the removed members are still notified of it. */
    private static final int FAREWELL_TIMEOUTS = 10;

    private final Seat seat;
    private final Learner learner;
    private final TreeMap<NodeId, Peer> peers = new TreeMap<>();
    private long farewellsEndNanos;

    Peers(Roles roles) {
        seat = roles.seat();
        learner = roles.learner();
        followMembers();
    }

    /** The membership has changed. */
    void followMembers() {
        for (NodeId id : learner.members().ids()) {
            if (!id.equals(seat.self)) peers.putIfAbsent(id, new Peer(seat, id, learner.learned()));
        }
        farewellsEndNanos = seat.inTimeouts(FAREWELL_TIMEOUTS);
    }

    void endFarewells() {
        long slot = learner.configuration().slot();
        boolean isOver = seat.hasCome(farewellsEndNanos);
        for (NodeId gone : where(peer -> !isMember(peer) && (isOver || peer.learned() >= slot))) {
            peers.remove(gone);
            seat.memory.inflight().to(gone).hold(0);
        }
    }

    private boolean isMember(Peer peer) {
        return learner.quorums().members().contains(peer.id);
    }

    Collection<Peer> all() {
        return peers.values();
    }

    Optional<Peer> find(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }

    /** The peers that meet a condition, in a new set. */
    Set<NodeId> where(Predicate<Peer> holds) {
        var nodes = new TreeSet<NodeId>();
        for (Peer peer : all()) {
            if (holds.test(peer)) nodes.add(peer.id);
        }
        return nodes;
    }

    /** The same with this node. */
    Set<NodeId> selfAnd(Predicate<Peer> holds) {
        Set<NodeId> nodes = where(holds);
        nodes.add(seat.self);
        return nodes;
    }

    /** Whether every phase 1 needs this node or a peer that meets a condition. */
    boolean blockElections(Predicate<Peer> holds) {
        return learner.quorums().isQuorum(Purpose.READ, selfAnd(holds));
    }

    /** How far each other member has learned. */
    SortedMap<NodeId, Long> learned() {
        var slots = new TreeMap<NodeId, Long>();
        for (Peer peer : all()) {
            if (isMember(peer)) slots.put(peer.id, Math.min(peer.learned(), learner.learned()));
        }
        return slots;
    }
}
