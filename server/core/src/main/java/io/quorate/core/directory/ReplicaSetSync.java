package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Computes the membership changes that bring a placed group to its replica set, and reads from the
 * group's membership how far a move is.
 *
 * <p>The group's leader may have an old copy of the directory. So every move ends with an id in the
 * group's list of removed members, or with a new voter. No leader can then take the move's other
 * way, or begin it again. Switchovers are numbered, and a leader does nothing by a replica set that
 * is older than the group's last one.
 */
public final class ReplicaSetSync {

    /** How far a move is. Never reorder: constants are sent by ordinal. */
    public enum Progress {
        /** The group has not added the new replica yet. */
        WAITING,
        /** The new replica gets the data, as a learner. */
        COPYING,
        /** The votes go over to the new set of replicas. */
        SWITCHING,
        FINISHED,
        UNDONE;

        public boolean isFinal() {
            return this == FINISHED || this == UNDONE;
        }
    }

    private ReplicaSetSync() {}

    /**
     * How far the open move is by a membership. A final answer holds only if that is committed.
     *
     * @param hasData whether a member has received the group's data
     */
    public static Progress progress(ReplicaSet set, Members group, Predicate<NodeId> hasData) {
        if (set.move().isEmpty()) return Progress.WAITING;
        ReplicaMove move = set.move().get();
        if (move.old().filter(group::isRemoved).isPresent()) return Progress.FINISHED;
        if (move.added().filter(group::isRemoved).isPresent()) return Progress.UNDONE;
        Optional<NodeId> joined = move.added().filter(id -> group.find(id).isPresent());
        boolean isAdded =
                set.onlyAddsLearner()
                        ? !move.isCancelled() && joined.filter(hasData).isPresent()
                        : move.old().isEmpty()
                                && joined.filter(group.voters()::contains).isPresent();
        if (isAdded) return Progress.FINISHED;
        if (group.isJoint()) return Progress.SWITCHING;
        return joined.isPresent() ? Progress.COPYING : Progress.WAITING;
    }

    /**
     * The changes that the group's leader may ask for, the best first; none if there is nothing to
     * do now. The engine may refuse one and accept a later one.
     */
    public static List<MembershipChange> steps(
            Members group, ReplicaSet set, Predicate<NodeId> hasData) {
        if (group.isJoint() || group.switchovers() > set.switchovers()) return List.of();
        // A group that was on all members may have gained one from a leader with an old list of
        // them. No move adds an id without a number.
        SortedSet<NodeId> strays = group.target().ids();
        strays.removeIf(id -> id.replicaNumber() > 0 || set.replicas().contains(id));
        Optional<ReplicaMove> move =
                set.move().filter(_ -> !progress(set, group, hasData).isFinal());
        // Until the group has switched over, a move must not take away one of its present voters.
        boolean isBehind = group.switchovers() < set.switchovers();
        if (isBehind) move = move.filter(its -> its.old().filter(group::hasVote).isEmpty());

        List<MembershipChange> steps = new ArrayList<>();
        if (!strays.isEmpty()) steps.add(new MembershipChange.Remove(strays));
        steps.add(votes(group, set, isBehind));
        move.flatMap(its ->
                        its.isCancelled() ? undo(its, group) : advance(its, set, group, hasData))
                .ifPresent(steps::add);
        steps.removeIf(step -> step.from(group) instanceof MembershipChange.Result.Invalid);
        return steps;
    }

    /** The change that gives the votes to the replicas that should have them. It may be empty. */
    private static MembershipChange votes(Members group, ReplicaSet set, boolean isBehind) {
        SortedSet<NodeId> voters = group.target().ids();
        voters.retainAll(set.holders());
        voters.removeIf(set::isLearner);
        if (isBehind) return new MembershipChange.Switchover(voters, set.switchovers());
        voters.retainAll(set.replicas());
        voters.retainAll(group.target().learners().keySet());
        return new MembershipChange.Promote(voters);
    }

    /** A voter is replaced in one change. A learner leaves when the new one has the data. */
    private static Optional<MembershipChange> advance(
            ReplicaMove move, ReplicaSet set, Members group, Predicate<NodeId> hasData) {
        if (move.added().isEmpty()) return move.old().map(ReplicaSetSync::removal);
        NodeId added = move.added().get();
        if (group.find(added).isPresent())
            return move.old()
                    .filter(old -> group.target().ids().contains(added) && hasData.test(added))
                    .filter(old ->
                            group.hasVote(added)
                                    || !(group.hasVote(old) || group.nextVoters().contains(old)))
                    .map(ReplicaSetSync::removal);
        if (set.isLearner(added)
                || move.old().filter(group.target().learners()::containsKey).isPresent())
            return Optional.of(new MembershipChange.AddLearners(withoutAddress(added)));
        return Optional.of(
                move.old().isPresent()
                        ? new MembershipChange.Replace(move.old().get(), added, "")
                        : new MembershipChange.AddVoters(withoutAddress(added)));
    }

    /**
     * Removes the new replica. If the group lacks it, adds it first, so that no later leader can.
     */
    private static Optional<MembershipChange> undo(ReplicaMove move, Members group) {
        NodeId added = move.added().orElseThrow();
        if (group.find(added).isEmpty())
            return Optional.of(new MembershipChange.AddLearners(withoutAddress(added)));
        Optional<NodeId> leaving = move.old().filter(old -> !group.target().ids().contains(old));
        return Optional.of(
                leaving.isPresent()
                        ? new MembershipChange.Replace(added, leaving.get(), "")
                        : removal(added));
    }

    private static MembershipChange removal(NodeId id) {
        return new MembershipChange.Remove(new TreeSet<>(List.of(id)));
    }

    private static SortedMap<NodeId, String> withoutAddress(NodeId id) {
        return new TreeMap<>(Collections.singletonMap(id, ""));
    }
}
