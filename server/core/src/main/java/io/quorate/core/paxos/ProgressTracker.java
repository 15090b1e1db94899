package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The progress of each node that a leader replicates to: the other members, and removed members
 * until they have learned of their removal.
 */
final class ProgressTracker {

    /** For how many election timeouts the leader keeps telling removed members of their removal. */
    private static final int REMOVED_TIMEOUTS = 10;

    private final PaxosContext context;
    private final Learner learner;
    private final TreeMap<NodeId, Progress> peers = new TreeMap<>();
    private long removedDeadlineNanos;

    ProgressTracker(Roles roles) {
        context = roles.context();
        learner = roles.learner();
        followMembers();
    }

    /** Starts tracking new members after a membership change. */
    void followMembers() {
        for (NodeId id : learner.members().ids()) {
            if (!id.equals(context.self))
                peers.putIfAbsent(id, new Progress(context, id, learner.learned()));
        }
        removedDeadlineNanos = context.inTimeouts(REMOVED_TIMEOUTS);
    }

    void dropRemovedPeers() {
        long slot = learner.configuration().slot();
        boolean isOver = context.isDue(removedDeadlineNanos);
        for (NodeId gone : where(peer -> !isMember(peer) && (isOver || peer.learned() >= slot))) {
            peers.remove(gone);
            context.memory.inflight().to(gone).hold(0);
        }
    }

    private boolean isMember(Progress peer) {
        return learner.quorums().members().contains(peer.id);
    }

    Collection<Progress> all() {
        return peers.values();
    }

    Optional<Progress> find(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }

    /** The peers that meet a condition, in a new set. */
    Set<NodeId> where(Predicate<Progress> holds) {
        var nodes = new TreeSet<NodeId>();
        for (Progress peer : all()) {
            if (holds.test(peer)) nodes.add(peer.id);
        }
        return nodes;
    }

    /** This node and the peers that meet a condition, in a new set. */
    Set<NodeId> selfAnd(Predicate<Progress> holds) {
        Set<NodeId> nodes = where(holds);
        nodes.add(context.self);
        return nodes;
    }

    /** Whether every election quorum includes this node or a peer that meets the condition. */
    boolean blockElections(Predicate<Progress> holds) {
        return learner.quorums().isQuorum(Purpose.READ, selfAnd(holds));
    }

    /** Each other member's last learned slot, capped at this node's own last learned slot. */
    SortedMap<NodeId, Long> learned() {
        var slots = new TreeMap<NodeId, Long>();
        for (Progress peer : all()) {
            if (isMember(peer)) slots.put(peer.id, Math.min(peer.learned(), learner.learned()));
        }
        return slots;
    }
}
