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

/**
 * Computes the membership changes that bring a placed group to its replica set, and reads from the
 * group's membership how far a move is.
 *
 * <p>The group's leader may have an old copy of the directory. So every move ends with an id in the
 * group's list of removed members, or with a new voter. No leader can then take the move's other
 * way, or begin it again.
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

    /** How far a move is by a membership. A final answer holds only if that is committed. */
    public static Progress progress(ReplicaMove move, Members group) {
        if (move.old().filter(group::isRemoved).isPresent()) return Progress.FINISHED;
        if (move.added().filter(group::isRemoved).isPresent()) return Progress.UNDONE;
        if (move.old().isEmpty() && group.voters().contains(move.added().orElseThrow()))
            return Progress.FINISHED;
        if (group.isJoint()) return Progress.SWITCHING;
        return move.added().flatMap(group::find).isPresent() ? Progress.COPYING : Progress.WAITING;
    }

    /**
     * The changes that the group's leader may ask for, the best first; none if there is nothing to
     * do now. The engine may refuse one and accept a later one.
     */
    public static List<MembershipChange> steps(Members group, ReplicaSet set) {
        if (group.isJoint()) return List.of();
        // A group that was on all members has learners. It may also have gained a member from a
        // leader with an old list of them. No move adds an id without a number.
        var learners = new TreeSet<>(group.target().learners().keySet());
        learners.retainAll(set.replicas());
        SortedSet<NodeId> strays = group.target().ids();
        strays.removeIf(id -> id.replicaNumber() > 0 || set.replicas().contains(id));
        Optional<ReplicaMove> move = set.move().filter(its -> !progress(its, group).isFinal());
        move.flatMap(ReplicaMove::old).ifPresent(learners::remove);
        List<MembershipChange> steps = new ArrayList<>();
        if (!strays.isEmpty()) steps.add(new MembershipChange.Remove(strays));
        if (!learners.isEmpty()) steps.add(new MembershipChange.Promote(learners));
        move.flatMap(its -> its.isCancelled() ? undo(its, group) : advance(its, group))
                .ifPresent(steps::add);
        steps.removeIf(step -> step.from(group) instanceof MembershipChange.Result.Invalid);
        return steps;
    }

    private static Optional<MembershipChange> advance(ReplicaMove move, Members group) {
        if (move.added().isEmpty()) return move.old().map(ReplicaSetSync::removal);
        NodeId added = move.added().get();
        if (group.find(added).isPresent()) return Optional.empty();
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
