package io.quorate.core.directory;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.PlacementChange.BeginMove;
import io.quorate.core.placement.PlacementChange.CancelMove;
import io.quorate.core.placement.PlacementChange.CancelSwitchover;
import io.quorate.core.placement.PlacementChange.DeletePartitions;
import io.quorate.core.placement.PlacementChange.EndMove;
import io.quorate.core.placement.PlacementChange.MarkLost;
import io.quorate.core.placement.PlacementChange.MoveRing;
import io.quorate.core.placement.PlacementChange.Recreate;
import io.quorate.core.placement.PlacementChange.SetCopies;
import io.quorate.core.placement.PlacementChange.SetDraining;
import io.quorate.core.placement.PlacementChange.SetPaused;
import io.quorate.core.placement.PlacementChange.SetVoters;
import io.quorate.core.placement.PlacementChange.Switchover;
import io.quorate.core.placement.PlacementSettings;
import io.quorate.core.placement.ReplicaMove;
import io.quorate.core.placement.ReplicaSet;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Checks and applies changes of placement. The member that takes a request checks it, to name the
 * cause of a refusal. Each member checks it again at apply, and ignores it if it no longer fits.
 */
public final class PlacementRules {

    /** How many replica numbers a promotion skips. The lost writes may have used them. */
    private static final int PROMOTION_JUMP = 100_000;

    private PlacementRules() {}

    /** The directory after a change; unchanged if {@link #whyNot} objects to it. */
    public static Directory apply(PlacementChange change, Directory directory, Members cluster) {
        if (whyNot(change, directory, cluster).isPresent()) return directory;
        PlacementSettings settings = directory.placement();
        return switch (change) {
            case BeginMove begin -> begin(begin, directory);
            case CancelMove(GroupId group, _) -> update(directory, group, ReplicaSet::cancel);
            case EndMove(GroupId group, _, boolean isFinished) ->
                    update(directory, group, isFinished ? ReplicaSet::finish : ReplicaSet::undo);
            case Switchover(GroupId group, _, var voters) ->
                    update(directory, group, set -> set.withVoters(voters));
            case CancelSwitchover(GroupId group, _, var voters) ->
                    update(directory, group, set -> set.withVoters(voters));
            case MoveRing(GroupId group, _, var replicas) -> {
                KeyspaceLocation location = directory.find(group).orElseThrow();
                var target =
                        new Ring.Target(
                                location.ring().orElseThrow().goal().settings(),
                                List.copyOf(replicas));
                yield directory.altered(location.keyspace(), Optional.of(target));
            }
            case SetCopies(GroupId group, int copies, _) ->
                    directory.with(
                            group,
                            directory
                                    .replicasOf(group)
                                    .orElse(ReplicaSet.of(copies, cluster))
                                    .withCopies(copies));
            case SetDraining(NodeId node, boolean isDraining) -> {
                var nodes = new TreeSet<>(settings.draining());
                if (isDraining) nodes.add(node);
                else nodes.remove(node);
                yield directory.with(settings.withDraining(nodes));
            }
            case SetPaused(boolean isPaused) -> directory.with(settings.withPause(isPaused));
            case SetVoters(int voters) -> directory.with(settings.withVoters(voters));
            case DeletePartitions(int keyspace) -> directory.deleting(keyspace);
            case MarkLost(GroupId group, _) -> LostGroups.markLost(directory, group);
            case Recreate recreate -> LostGroups.recreate(directory, recreate, cluster.epoch());
        };
    }

    /**
     * The directory after a promotion. Each placed group keeps its replicas on the new members, and
     * has no move. All of those vote in group 1 at first, so the planner is to restore the number
     * of voters.
     */
    public static Directory promoted(Directory directory, Members members, int votersBefore) {
        if (!directory.usesPlacement()) return directory;
        PlacementSettings settings = directory.placement().withMoreReplicas(PROMOTION_JUMP);
        int voters = settings.votersAmong(members.voters().size(), votersBefore);
        if (voters < members.voters().size()) settings = settings.withVoters(voters);
        Directory next = directory.with(settings);
        for (KeyspaceLocation location : directory.locations()) {
            if (location.placed().isPresent())
                next =
                        update(
                                next,
                                location.group(),
                                set -> set.promoted(members.ids()).orElse(set.undo()));
        }
        return next;
    }

    private static Directory begin(BeginMove begin, Directory directory) {
        PlacementSettings settings = directory.placement().withMoreReplicas(1);
        ReplicaSet set = directory.replicasOf(begin.group()).orElseThrow();
        var move =
                new ReplicaMove(
                        begin.from().flatMap(set::replicaOn),
                        begin.to().map(node -> node.replica(settings.lastReplica())),
                        begin.reason(),
                        false);
        return directory.with(settings).with(begin.group(), set.begin(move));
    }

    private static Directory update(
            Directory directory, GroupId group, UnaryOperator<ReplicaSet> change) {
        return directory.with(group, change.apply(directory.replicasOf(group).orElseThrow()));
    }

    /** Why a change does not fit the directory and the cluster's members; empty if it does. */
    public static Optional<String> whyNot(
            PlacementChange change, Directory directory, Members cluster) {

        return switch (change) {
            case BeginMove begin ->
                    ofPlaced(directory, begin.group(), set -> whyNot(begin, set))
                            .or(() ->
                                    begin.to().flatMap(to -> whyNoTarget(to, directory, cluster)));
            case CancelMove(GroupId group, long move) ->
                    ofPlaced(
                            directory,
                            group,
                            set -> whyNotOpen(set, move).or(() -> whyNoCancel(set)));
            case EndMove(GroupId group, long move, boolean isFinished) ->
                    ofPlaced(
                            directory,
                            group,
                            set -> whyNotOpen(set, move).or(() -> whyNoEnd(set, isFinished)));
            case Switchover switchover ->
                    ofPlaced(directory, switchover.group(), set -> whyNot(switchover, set));
            case CancelSwitchover(GroupId group, long after, var voters) ->
                    ofPlaced(directory, group, set -> whyNoVotes(set, after, voters));
            case MoveRing move -> whyNot(move, directory, cluster);
            case SetCopies set -> whyNot(set, directory, cluster);
            case SetDraining(NodeId node, boolean isDraining) ->
                    when(
                            cluster.find(node).isEmpty()
                                    && (isDraining
                                            || !directory.placement().draining().contains(node)),
                            node + " is not a member");
            case SetPaused _, DeletePartitions _ -> Optional.empty();
            case MarkLost(GroupId group, long after) ->
                    ofPlaced(
                            directory,
                            group,
                            set -> when(set.moves() != after, "the group's replicas have changed"));
            case Recreate recreate -> whyNot(recreate, directory, cluster);
            case SetVoters(int voters) ->
                    when(
                            voters < 0 || voters > PlacementSettings.VOTERS_MAX,
                            "the planner keeps at most "
                                    + PlacementSettings.VOTERS_MAX
                                    + " voters");
        };
    }

    private static Optional<String> ofPlaced(
            Directory directory, GroupId group, Function<ReplicaSet, Optional<String>> check) {
        String notPlaced =
                "group "
                        + group.value()
                        + " is on all members: place it with 'kvctl group set-copies'";
        return whyNoGroup(directory, group)
                .or(() -> directory.replicasOf(group).map(check).orElse(Optional.of(notPlaced)));
    }

    private static Optional<String> whyNoGroup(Directory directory, GroupId group) {
        if (group.isFirst()) return Optional.of("group 1 is always on all members");
        Optional<KeyspaceLocation> location = directory.find(group);
        if (location.isEmpty()) return Optional.of("there is no group " + group.value());
        if (location.get().isLost())
            return Optional.of("group " + group.value() + " is lost: see 'kvctl keyspace recover'");
        return when(
                location.get().ring().isPresent(),
                "group "
                        + group.value()
                        + " is a quorum keyspace: move it with 'kvctl keyspace alter'");
    }

    private static Optional<String> whyNot(BeginMove begin, ReplicaSet set) {
        String group = "group " + begin.group().value();
        if (set.move().isPresent() || set.moves() != begin.after())
            return Optional.of(group + " has another move");
        if (begin.from().isPresent() && set.replicaOn(begin.from().get()).isEmpty())
            return Optional.of(begin.from().get() + " has no replica of " + group);
        if (begin.to().flatMap(set::replicaOn).isPresent())
            return Optional.of(begin.to().get() + " has a replica of " + group + " already");
        boolean hasSurplus =
                begin.from()
                        .flatMap(set::replicaOn)
                        .filter(old -> set.isLearner(old) || set.voters().size() > set.copies())
                        .isPresent();
        return when(begin.to().isEmpty() && !hasSurplus, group + " has no replica to spare");
    }

    /** The copies may have been raised since the switchover was planned. */
    private static Optional<String> whyNot(Switchover switchover, ReplicaSet set) {
        return whyNoVotes(set, switchover.after(), switchover.voters())
                .or(() -> when(set.move().isPresent(), "the group has an open move"))
                .or(() ->
                        when(
                                !set.areEnoughVoters(switchover.voters()),
                                "too few replicas would vote"));
    }

    private static Optional<String> whyNoVotes(ReplicaSet set, long after, Set<NodeId> voters) {
        return when(
                set.moves() != after || voters.isEmpty() || !set.replicas().containsAll(voters),
                "the group's replicas have changed");
    }

    private static Optional<String> whyNot(MoveRing move, Directory directory, Members cluster) {
        Optional<Ring> ring =
                directory
                        .find(move.group())
                        .flatMap(KeyspaceLocation::ring)
                        .filter(its -> its.version() == move.version())
                        .filter(its -> its.goal().settings().copies() >= move.replicas().size());
        if (ring.isEmpty()) return Optional.of("the ring has changed");
        return move.replicas().stream()
                .filter(node -> !ring.get().replicas().contains(node))
                .flatMap(node -> whyNoTarget(node, directory, cluster).stream())
                .findFirst();
    }

    private static Optional<String> whyNot(
            Recreate recreate, Directory directory, Members cluster) {
        boolean isLost =
                directory
                        .find(recreate.group())
                        .filter(its -> !its.isDeleting())
                        .flatMap(KeyspaceLocation::placed)
                        .filter(set ->
                                set.moves() == recreate.after() && set.hasNoReplicaIn(cluster))
                        .isPresent();
        if (!isLost) return Optional.of("the group is not lost");
        return Stream.concat(recreate.voters().stream(), recreate.learners().stream())
                .flatMap(node -> whyNoTarget(node, directory, cluster).stream())
                .findFirst();
    }

    /** A leader that has seen the cancel may remove the new learner at any later time. */
    private static Optional<String> whyNoEnd(ReplicaSet set, boolean isFinished) {
        return when(
                isFinished && set.onlyAddsLearner() && set.move().orElseThrow().isCancelled(),
                "the move was cancelled");
    }

    /** Why a node may get no replica, as far as group 1's log tells. */
    public static Optional<String> whyNoTarget(NodeId node, Directory directory, Members cluster) {
        Optional<Member> member =
                cluster.find(node).filter(it -> it.next() != Member.Suffrage.GONE);
        if (member.isEmpty()) return Optional.of(node + " is not a member");
        if (directory.placement().draining().contains(node))
            return Optional.of(node + " is draining");
        // Only a logged incarnation lets every member refuse the node if it loses its disk.
        return when(member.get().incarnation().isEmpty(), node + " has not joined yet");
    }

    private static Optional<String> whyNotOpen(ReplicaSet set, long move) {
        return when(set.move().isEmpty() || set.moves() != move, "the group has no open move");
    }

    /** A leader with an old directory would go on with a removal, and nothing could stop it. */
    private static Optional<String> whyNoCancel(ReplicaSet set) {
        return when(
                set.move().orElseThrow().added().isEmpty(),
                "a move that only removes a replica cannot be cancelled");
    }

    private static Optional<String> whyNot(SetCopies set, Directory directory, Members cluster) {
        boolean hasMembers = !cluster.isChanging() && cluster.ids().equals(set.members());
        return whyNoGroup(directory, set.group())
                .or(() -> whyInvalidCopies(set.copies(), cluster))
                .or(() ->
                        when(
                                directory.replicasOf(set.group()).isEmpty() && !hasMembers,
                                "the cluster's members are changing"));
    }

    public static Optional<String> whyInvalidCopies(int copies, Members cluster) {
        if (copies < 1 || copies > ReplicaSet.COPIES_MAX)
            return Optional.of("a group has 1 to " + ReplicaSet.COPIES_MAX + " copies");
        int nodes = cluster.ids().size();
        return when(
                copies > nodes,
                copies + " copies need as many members, and the cluster has " + nodes);
    }

    private static Optional<String> when(boolean isWrong, String why) {
        return isWrong ? Optional.of(why) : Optional.empty();
    }
}
