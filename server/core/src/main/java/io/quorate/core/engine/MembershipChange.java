package io.quorate.core.engine;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Refusal.InvalidChange;
import io.quorate.core.engine.Refusal.InvalidChange.Problem;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A membership change that an operator asks for, relative to the current membership. */
public sealed interface MembershipChange {

    /** These nodes become voters as soon as they have caught up. */
    record AddVoters(SortedMap<NodeId, String> addresses) implements MembershipChange {}

    /** These nodes become learners, and are not promoted to voters automatically. */
    record AddLearners(SortedMap<NodeId, String> addresses) implements MembershipChange {}

    /** These members leave; their ids never come back. */
    record Remove(SortedSet<NodeId> ids) implements MembershipChange {}

    /** A new node replaces a member in the same role, voter or learner. */
    record Replace(NodeId old, NodeId replacement, String address) implements MembershipChange {}

    /** These learners become voters as soon as they have caught up. */
    record Promote(SortedSet<NodeId> ids) implements MembershipChange {}

    /** Peers reach these members at other addresses from now on. */
    record Readdress(SortedMap<NodeId, String> addresses) implements MembershipChange {}

    /** Sets how many voters must store an entry to commit it; may be {@link Members#MAJORITY}. */
    record WriteQuorum(int voters) implements MembershipChange {}

    /**
     * Makes these members the voters once they have caught up. All others become learners. A
     * switchover with an outdated sequence number is refused.
     */
    record Switchover(SortedSet<NodeId> voters, long number) implements MembershipChange {}

    /** A change's target membership, or the reason why the change is invalid. */
    sealed interface Result {

        record Valid(TargetMembership target) implements Result {}

        record Invalid(Refusal refusal) implements Result {}
    }

    /**
     * Computes the membership that this change leads to. It builds on the goal of any change still
     * in progress, so an operator need not wait until that change's new members have caught up.
     */
    default Result from(Members members) {
        TargetMembership before = members.target();
        var voters = new TreeMap<>(before.voters());
        var learners = new TreeMap<>(before.learners());
        Optional<Refusal> invalid =
                switch (this) {
                    case AddVoters(var addresses) -> {
                        voters.putAll(addresses);
                        yield firstKnown(before, addresses.keySet());
                    }
                    case AddLearners(var addresses) -> {
                        learners.putAll(addresses);
                        yield firstKnown(before, addresses.keySet());
                    }
                    case Remove(var ids) -> {
                        voters.keySet().removeAll(ids);
                        learners.keySet().removeAll(ids);
                        yield firstUnknown(members, before, ids);
                    }
                    case Replace(NodeId old, NodeId replacement, String address) -> {
                        boolean isVoter = voters.remove(old) != null;
                        learners.remove(old);
                        (isVoter ? voters : learners).put(replacement, address);
                        yield firstUnknown(members, before, List.of(old))
                                .or(() -> firstKnown(before, List.of(replacement)));
                    }
                    case Promote(var ids) -> {
                        for (NodeId id : ids) {
                            String address = learners.remove(id);
                            if (address != null) voters.put(id, address);
                        }
                        yield firstUnknown(members, before, ids).or(() -> firstVoter(before, ids));
                    }
                    case Switchover(var ids, long number) -> {
                        learners.putAll(voters);
                        voters.clear();
                        for (NodeId id : ids) {
                            String address = learners.remove(id);
                            if (address != null) voters.put(id, address);
                        }
                        yield number > before.switchovers()
                                ? firstUnknown(members, before, ids)
                                : Optional.of(new Refusal.ChangeInProgress());
                    }
                    // Refuse if an unfinished change is already setting the write quorum to this
                    // size. Otherwise a caller that retries would be told of success before the
                    // change is complete.
                    case WriteQuorum(int size) ->
                            members.isChanging() && size == before.writeQuorum()
                                    ? Optional.of(new Refusal.ChangeInProgress())
                                    : Optional.empty();
                    case Readdress(var addresses) -> {
                        voters.replaceAll(addresses::getOrDefault);
                        learners.replaceAll(addresses::getOrDefault);
                        yield firstUnknown(members, before, addresses.keySet());
                    }
                };
        if (invalid.isPresent()) return new Result.Invalid(invalid.get());
        int writeQuorum = this instanceof WriteQuorum(int size) ? size : before.writeQuorum();
        // Other groups copy this group's demotions of voters to learners only when the count of
        // site switchovers grows. So every demotion counts as a switchover, even if a pending
        // change was already removing that voter.
        var demoted = new TreeSet<>(members.voters());
        demoted.retainAll(learners.keySet());
        demoted.removeAll(before.learners().keySet());
        long switchovers = before.switchovers() + (demoted.isEmpty() ? 0 : 1);
        if (this instanceof Switchover switchover) switchovers = switchover.number();
        var target = new TargetMembership(voters, learners, writeQuorum, switchovers);
        Optional<Refusal> refusal = target.whyNotFrom(members);
        return refusal.isPresent() ? new Result.Invalid(refusal.get()) : new Result.Valid(target);
    }

    private static Optional<Refusal> firstKnown(TargetMembership before, Iterable<NodeId> ids) {
        for (NodeId id : ids) {
            if (before.ids().contains(id)) return invalid(Problem.ALREADY_A_MEMBER, id);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> firstUnknown(
            Members members, TargetMembership before, Iterable<NodeId> ids) {
        for (NodeId id : ids) {
            if (members.isRemoved(id)) return invalid(Problem.ID_WAS_REMOVED, id);
            if (!before.ids().contains(id)) return invalid(Problem.NOT_A_MEMBER, id);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> firstVoter(TargetMembership before, Iterable<NodeId> ids) {
        for (NodeId id : ids) {
            if (before.voters().containsKey(id)) return invalid(Problem.ALREADY_A_VOTER, id);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> invalid(Problem problem, NodeId id) {
        return Optional.of(new InvalidChange(problem, Optional.of(id)));
    }
}
