package io.quorate.replica.digest;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineView;

import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members from which a corrupt replica may fetch a snapshot: the majority that agreed on a
 * different state digest. A corrupt replica applies no further entries, so it never updates this
 * set. If all these members leave the cluster, it fetches from the leader, as a new member would. A
 * replica whose store is damaged knows no majority, and asks all members in turn.
 */
final class RepairSources {

    private final NodeId self;
    private final EngineView engineView;
    private final Set<NodeId> substitutes = new TreeSet<>();
    private final Set<NodeId> heardFrom = new TreeSet<>();
    private Optional<NodeId> lastRequested = Optional.empty();

    RepairSources(NodeId self, EngineView engineView) {
        this.self = self;
        this.engineView = engineView;
    }

    /**
     * Whether a member's snapshot may replace this node's corrupt state. Normally the member must
     * be in {@code majority}, the members whose state hash won the comparison. If all of them were
     * removed from the cluster, the leader's snapshot is accepted instead. It is still accepted
     * after that leader's term ends, because it may be in transit.
     */
    boolean accepts(NodeId member, SortedSet<NodeId> majority) {
        substitute(majority).ifPresent(substitutes::add);
        return majority.contains(member) || substitutes.contains(member);
    }

    /** The next member to ask for a snapshot: round-robin over those with the majority's hash. */
    Optional<NodeId> next(SortedSet<NodeId> majority) {
        lastRequested =
                majority.isEmpty()
                        ? afterTheLast(others())
                        : substitute(majority).or(() -> afterTheLast(majority));
        return lastRequested;
    }

    void add(NodeId member) {
        heardFrom.add(member);
    }

    private SortedSet<NodeId> others() {
        var others = new TreeSet<>(engineView.members().ids());
        if (others.isEmpty()) others.addAll(heardFrom);
        others.remove(self);
        return others;
    }

    /** Forgets the sources, because the state has been replaced. */
    void reset() {
        substitutes.clear();
        heardFrom.clear();
        lastRequested = Optional.empty();
    }

    private Optional<NodeId> substitute(SortedSet<NodeId> majority) {
        if (!majority.stream().allMatch(engineView.members()::isRemoved)) return Optional.empty();
        return engineView.leader().filter(leader -> !leader.equals(self));
    }

    private Optional<NodeId> afterTheLast(SortedSet<NodeId> members) {
        return lastRequested
                .map(new TreeSet<>(members)::higher)
                .or(() -> members.stream().findFirst());
    }
}
