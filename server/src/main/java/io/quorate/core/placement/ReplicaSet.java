package io.quorate.core.placement;

import io.quorate.core.NodeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Where a placed group is meant to live. The group's own log says where it does.
 *
 * @param copies how many replicas the group should have
 * @param replicas their ids, with the one that is leaving and without the one that is joining
 * @param moves how many moves have begun. The open move has this number
 * @param move the open move; a group has at most one
 */
public record ReplicaSet(
        int copies, SortedSet<NodeId> replicas, long moves, Optional<ReplicaMove> move) {

    /** More voters make writes slower, and survive hardly more failures. */
    public static final int COPIES_MAX = 7;

    public ReplicaSet {
        replicas = Collections.unmodifiableSortedSet(new TreeSet<>(replicas));
    }

    /** A group that has not moved. Its replicas have the ids of their nodes. */
    public static ReplicaSet of(int copies, Collection<NodeId> nodes) {
        return new ReplicaSet(copies, new TreeSet<>(nodes), 0, Optional.empty());
    }

    /** The replicas that nodes must hold, with the one that is joining. */
    public SortedSet<NodeId> holders() {
        var all = new TreeSet<>(replicas);
        move.flatMap(ReplicaMove::added).ifPresent(all::add);
        return all;
    }

    /** The nodes of the {@link #holders}. */
    public SortedSet<NodeId> nodes() {
        return NodeId.nodesOf(holders());
    }

    /** The replica that a node must hold, if any. */
    public Optional<NodeId> replicaOn(NodeId node) {
        return holders().stream().filter(replica -> replica.node().equals(node)).findAny();
    }

    public ReplicaSet withCopies(int wanted) {
        return new ReplicaSet(wanted, replicas, moves, move);
    }

    public ReplicaSet begin(ReplicaMove next) {
        return new ReplicaSet(copies, replicas, moves + 1, Optional.of(next));
    }

    public ReplicaSet cancel() {
        return new ReplicaSet(copies, replicas, moves, move.map(ReplicaMove::cancelled));
    }

    /** The set after the open move has finished. Its old replica is retired. */
    public ReplicaSet finish() {
        SortedSet<NodeId> next = holders();
        move.flatMap(ReplicaMove::old).ifPresent(next::remove);
        return new ReplicaSet(copies, next, moves, Optional.empty());
    }

    /** The set after the open move was undone. Its new replica is retired. */
    public ReplicaSet undo() {
        return new ReplicaSet(copies, replicas, moves, Optional.empty());
    }

    public void write(RowWriter to) {
        to.varint(copies).list(replicas, to::node).varint(moves).optional(move, it -> it.write(to));
    }

    public static ReplicaSet read(RowReader from) {
        return new ReplicaSet(
                from.intVarint(),
                new TreeSet<>(from.list(from::node)),
                from.varint(),
                from.optional(() -> ReplicaMove.read(from)));
    }
}
