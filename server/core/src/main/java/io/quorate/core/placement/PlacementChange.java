package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A command in group 1's log that changes replica placement. A stale or duplicate command has no
 * effect.
 */
public sealed interface PlacementChange {

    /**
     * Begins a move of a group's replica from one node to another.
     *
     * @param after the number of the group's last move when this command was planned. The command
     *     has no effect if that number has changed since
     * @param from empty if the group only gains a replica
     * @param to empty if the group only loses a replica
     */
    record BeginMove(
            GroupId group,
            long after,
            Optional<NodeId> from,
            Optional<NodeId> to,
            ReplicaMove.Reason reason)
            implements PlacementChange {}

    record CancelMove(GroupId group, long move) implements PlacementChange {}

    /**
     * Records a move's outcome, as decided in the moving group's own log. Retires the replica that
     * the group removed: the old one if the move finished, or the new one if the move was undone.
     */
    record EndMove(GroupId group, long move, boolean isFinished) implements PlacementChange {}

    /**
     * Makes {@code voters} the group's voters, and its other replicas learners.
     *
     * @param after as in {@link BeginMove}
     */
    record Switchover(GroupId group, long after, SortedSet<NodeId> voters)
            implements PlacementChange {}

    /**
     * Cancels a switchover (a change of the group's voters) that is stuck waiting for an
     * unreachable replica. A move in progress continues, but gets the next move number.
     *
     * @param after as in {@link BeginMove}
     * @param voters the replicas that still vote in the group
     */
    record CancelSwitchover(GroupId group, long after, SortedSet<NodeId> voters)
            implements PlacementChange {}

    /**
     * Sets how many replicas a group should have.
     *
     * @param members the cluster's members. Used only if the group is still replicated on all
     *     members, which then become its explicit replica set
     */
    record SetCopies(GroupId group, int copies, SortedSet<NodeId> members)
            implements PlacementChange {}

    /**
     * Makes {@code replicas} the replicas of a ring. The quorum settings (N, R and W) are kept:
     * those of the pending alteration if there is one, or else the current ones.
     *
     * @param version the ring's version when this command was planned. The command has no effect if
     *     the version has changed since
     */
    record MoveRing(GroupId group, long version, SortedSet<NodeId> replicas)
            implements PlacementChange {}

    record SetDraining(NodeId node, boolean isDraining) implements PlacementChange {}

    record SetPaused(boolean isPaused) implements PlacementChange {}

    record SetVoters(int voters) implements PlacementChange {}

    /**
     * Records that a partitioned keyspace is to be deleted. The leaders of the keyspace's groups
     * then carry out the deletion.
     */
    record DeletePartitions(int keyspace) implements PlacementChange {}

    /**
     * Records that a placed group has lost its data, and retires its replicas.
     *
     * @param after as in {@link BeginMove}
     */
    record MarkLost(GroupId group, long after) implements PlacementChange {}

    /**
     * Recreates a group that has lost its data, as an empty group with new replicas on these nodes.
     *
     * @param after as in {@link BeginMove}
     * @param revision the group's first revision, which is higher than any revision that the group
     *     had before
     */
    record Recreate(
            GroupId group, long after, List<NodeId> voters, List<NodeId> learners, long revision)
            implements PlacementChange {}

    /** The kinds of changes. Never reorder: constants are stored by ordinal. */
    enum Kind {
        BEGIN_MOVE,
        CANCEL_MOVE,
        END_MOVE,
        SET_COPIES,
        SET_DRAINING,
        SET_PAUSED,
        SET_VOTERS,
        SWITCHOVER,
        MOVE_RING,
        CANCEL_SWITCHOVER,
        DELETE_PARTITIONS,
        MARK_LOST,
        RECREATE
    }

    default void write(RowWriter to) {
        switch (this) {
            case BeginMove it -> {
                to.choice(Kind.BEGIN_MOVE).varint(it.group.value()).varint(it.after);
                to.optional(it.from, to::node).optional(it.to, to::node).choice(it.reason);
            }
            case CancelMove it ->
                    to.choice(Kind.CANCEL_MOVE).varint(it.group.value()).varint(it.move);
            case EndMove it ->
                    to.choice(Kind.END_MOVE)
                            .varint(it.group.value())
                            .varint(it.move)
                            .flag(it.isFinished);
            case Switchover it ->
                    to.choice(Kind.SWITCHOVER)
                            .varint(it.group.value())
                            .varint(it.after)
                            .list(it.voters, to::node);
            case CancelSwitchover it ->
                    to.choice(Kind.CANCEL_SWITCHOVER)
                            .varint(it.group.value())
                            .varint(it.after)
                            .list(it.voters, to::node);
            case MoveRing it ->
                    to.choice(Kind.MOVE_RING)
                            .varint(it.group.value())
                            .varint(it.version)
                            .list(it.replicas, to::node);
            case SetCopies it ->
                    to.choice(Kind.SET_COPIES)
                            .varint(it.group.value())
                            .varint(it.copies)
                            .list(it.members, to::node);
            case SetDraining it -> to.choice(Kind.SET_DRAINING).node(it.node).flag(it.isDraining);
            case SetPaused it -> to.choice(Kind.SET_PAUSED).flag(it.isPaused);
            case SetVoters it -> to.choice(Kind.SET_VOTERS).varint(it.voters);
            case DeletePartitions it -> to.choice(Kind.DELETE_PARTITIONS).varint(it.keyspace);
            case MarkLost it -> to.choice(Kind.MARK_LOST).varint(it.group.value()).varint(it.after);
            case Recreate it -> {
                to.choice(Kind.RECREATE).varint(it.group.value()).varint(it.after);
                to.list(it.voters, to::node).list(it.learners, to::node).varint(it.revision);
            }
        }
    }

    static PlacementChange read(RowReader from) {
        return switch (from.choice(Kind.values())) {
            case BEGIN_MOVE ->
                    new BeginMove(
                            new GroupId(from.intVarint()),
                            from.varint(),
                            from.optional(from::node),
                            from.optional(from::node),
                            from.choice(ReplicaMove.Reason.values()));
            case CANCEL_MOVE -> new CancelMove(new GroupId(from.intVarint()), from.varint());
            case END_MOVE -> new EndMove(new GroupId(from.intVarint()), from.varint(), from.flag());
            case SWITCHOVER ->
                    new Switchover(
                            new GroupId(from.intVarint()),
                            from.varint(),
                            new TreeSet<>(from.list(from::node)));
            case CANCEL_SWITCHOVER ->
                    new CancelSwitchover(
                            new GroupId(from.intVarint()),
                            from.varint(),
                            new TreeSet<>(from.list(from::node)));
            case MOVE_RING ->
                    new MoveRing(
                            new GroupId(from.intVarint()),
                            from.varint(),
                            new TreeSet<>(from.list(from::node)));
            case SET_COPIES ->
                    new SetCopies(
                            new GroupId(from.intVarint()),
                            from.intVarint(),
                            new TreeSet<>(from.list(from::node)));
            case SET_DRAINING -> new SetDraining(from.node(), from.flag());
            case SET_PAUSED -> new SetPaused(from.flag());
            case SET_VOTERS -> new SetVoters(from.intVarint());
            case DELETE_PARTITIONS -> new DeletePartitions(from.intVarint());
            case MARK_LOST -> new MarkLost(new GroupId(from.intVarint()), from.varint());
            case RECREATE ->
                    new Recreate(
                            new GroupId(from.intVarint()),
                            from.varint(),
                            from.list(from::node),
                            from.list(from::node),
                            from.varint());
        };
    }
}
