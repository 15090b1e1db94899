package io.quorate.core.engine;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Member.Suffrage;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The goal of a membership change. {@code voters} and {@code learners} map node ids to addresses.
 * {@code writeQuorum} and {@code switchovers} are as in {@link Members}.
 */
public record TargetMembership(
        SortedMap<NodeId, String> voters,
        SortedMap<NodeId, String> learners,
        int writeQuorum,
        long switchovers) {

    public TargetMembership {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
    }

    /**
     * Creates a target membership whose write quorum is a majority. Do not use this constructor for
     * a switchover (a planned move of the votes to another site).
     */
    public TargetMembership(SortedMap<NodeId, String> voters, SortedMap<NodeId, String> learners) {
        this(voters, learners, Members.MAJORITY, 0);
    }

    /** The ids of all voters and learners. */
    public SortedSet<NodeId> ids() {
        var ids = new TreeSet<>(voters.keySet());
        ids.addAll(learners.keySet());
        return ids;
    }

    Optional<String> addressOf(NodeId id) {
        String address = voters.get(id);
        return Optional.ofNullable(address == null ? learners.get(id) : address);
    }

    Suffrage suffrageOf(NodeId id) {
        if (voters.containsKey(id)) return Suffrage.VOTER;
        return learners.containsKey(id) ? Suffrage.LEARNER : Suffrage.GONE;
    }

    /** Why {@code members} cannot change to this target, if so. Ignores whether nodes are up. */
    public Optional<Refusal> whyNotFrom(Members members) {
        if (voters.isEmpty()) return invalid(Problem.NO_VOTER_LEFT, Optional.empty());
        var together = new TreeSet<>(members.ids());
        together.addAll(ids());
        if (together.size() > Members.MEMBERS_MAX) {
            return invalid(Problem.TOO_MANY_MEMBERS, Optional.empty());
        }
        if (writeQuorum != members.writeQuorum() && !hasValidWriteQuorum()) {
            return invalid(Problem.BAD_WRITE_QUORUM, Optional.empty());
        }
        var taken = new TreeSet<String>();
        for (NodeId id : ids()) {
            String address = addressOf(id).orElseThrow();
            if (voters.containsKey(id) && learners.containsKey(id)) {
                return invalid(Problem.VOTER_AND_LEARNER, Optional.of(id));
            }
            if (members.isRemoved(id)) return invalid(Problem.ID_WAS_REMOVED, Optional.of(id));
            if (!Member.isAddress(address)) return invalid(Problem.BAD_ADDRESS, Optional.of(id));
            if (!address.isEmpty() && !taken.add(address)) {
                return invalid(Problem.ADDRESS_IS_TAKEN, Optional.of(id));
            }
        }
        return equals(members.target())
                ? invalid(Problem.CHANGES_NOTHING, Optional.empty())
                : Optional.empty();
    }

    /**
     * Whether this target differs from that of {@code members} only in addresses. Such a change
     * alters no quorum, so it needs no member that is down: the member may be down for its address.
     */
    public boolean onlyReaddresses(Members members) {
        TargetMembership before = members.target();
        return voters.keySet().equals(before.voters.keySet())
                && learners.keySet().equals(before.learners.keySet())
                && writeQuorum == before.writeQuorum;
    }

    /** Checks the write quorum's size. 1 is invalid: an election would then need every voter. */
    private boolean hasValidWriteQuorum() {
        return writeQuorum == Members.MAJORITY
                || (writeQuorum >= 2 && writeQuorum <= voters.size() / 2 + 1);
    }

    private static Optional<Refusal> invalid(Problem problem, Optional<NodeId> node) {
        return Optional.of(new InvalidChange(problem, node));
    }
}
