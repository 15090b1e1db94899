package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** A change of placement, for group 1's log. One that comes late or twice has no effect. */
public sealed interface PlacementChange {

    /**
     * Begins a move of a group's replica from one node to another.
     *
     * @param after the number of the group's last move, on which this plan builds
     * @param from empty if the group only gains a replica
     * @param to empty if it only loses one
     */
    record BeginMove(
            GroupId group,
            long after,
            Optional<NodeId> from,
            Optional<NodeId> to,
            ReplicaMove.Reason reason)
            implements PlacementChange {}

    record CancelMove(GroupId group, long move) implements PlacementChange {}

    /** Records how the group's log has ended a move, and retires the replica that it removed. */
    record EndMove(GroupId group, long move, boolean isFinished) implements PlacementChange {}

    /**
     * Gives a group's votes to these replicas, and makes the others learners.
     *
     * @param after as in {@link BeginMove}
     */
    record Switchover(GroupId group, long after, SortedSet<NodeId> voters)
            implements PlacementChange {}

    /**
     * Calls off a switchover that waits for a lost replica. The open move, if any, goes on under
     * the next number.
     *
     * @param after as in {@link BeginMove}
     * @param voters the replicas that still vote in the group
     */
    record CancelSwitchover(GroupId group, long after, SortedSet<NodeId> voters)
            implements PlacementChange {}

    /**
     * Sets how many replicas a group should have.
     *
     * @param members matters only if the group is on all members. They become its replicas
     */
    record SetCopies(GroupId group, int copies, SortedSet<NodeId> members)
            implements PlacementChange {}

    /**
     * Alters a ring, so that these nodes become its replicas. Its quorums stay as they are meant to
     * be.
     *
     * @param version that of the ring on which this plan builds
     */
    record MoveRing(GroupId group, long version, SortedSet<NodeId> replicas)
            implements PlacementChange {}

    record SetDraining(NodeId node, boolean isDraining) implements PlacementChange {}

    record SetPaused(boolean isPaused) implements PlacementChange {}

    record SetVoters(int voters) implements PlacementChange {}

    /** Records that a partitioned keyspace is to be deleted. The leaders of its groups do that. */
    record DeletePartitions(int keyspace) implements PlacementChange {}

    /**
     * Records that a placed group has lost its data, and retires its replicas.
     *
     * @param after as in {@link BeginMove}
     */
    record MarkLost(GroupId group, long after) implements PlacementChange {}

    /**
     * Begins a lost group again, empty, with new replicas on these nodes.
     *
     * @param after as in {@link BeginMove}
     * @param revision the group's first revision, which is above all that it had before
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
