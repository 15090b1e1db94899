package io.quorate.replica.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * Keeps a removed node from acknowledging writes and linearizable reads. Such a node no longer gets
 * group 1's log, so it would not learn that a keyspace was deleted. Yet the removed replicas of a
 * placed group can elect a leader among themselves. The guard refuses only requests: the node still
 * votes, changes its groups' members, and hands over its keys.
 *
 * <p>A node may also have been removed while it was down. So after a start its placed groups wait
 * until group 1 has served a linearizable read. The wait is bounded, because a placed group must
 * serve while group 1 has no majority.
 *
 * <p>Owned by the node's loop.
 */
public final class RemovalGuard {

    /** The longest wait after a start, in periods of placement reports: 10 s on a real node. */
    public static final int WAIT_PERIODS = 5;

    /** The least time between two looks at group 1. */
    private static final long CHECK_NANOS = 50_000_000;

    private static final Failure.Fenced REMOVED =
            new Failure.Fenced("was removed from the cluster");
    private static final Failure.Fenced STARTING =
            new Failure.Fenced("has just started, and waits to hear from the rest of the cluster");

    private final NodeId self;
    private final GroupScheduler scheduler;
    private final GroupReconciler reconciler;
    private final long waitNanos;
    private final LongConsumer store;

    /** The epoch that this node was in when it learned of its removal. */
    private OptionalLong removedInEpoch;

    private OptionalLong startNanos = OptionalLong.empty();
    private long nextCheckNanos = Long.MIN_VALUE;
    private boolean isWaiting;
    private boolean isReading;

    /**
     * @param stored the epoch that {@code store} has last been given, in any run of this node
     * @param hasPlacedGroups whether the stored directory has placed groups
     * @param reportNanos the period of placement reports
     * @param store makes it durable that this node, in the given epoch, has learned of its removal
     */
    public RemovalGuard(
            NodeId self,
            OptionalLong stored,
            boolean hasPlacedGroups,
            long reportNanos,
            GroupScheduler scheduler,
            GroupReconciler reconciler,
            LongConsumer store) {
        this.self = self;
        this.removedInEpoch = stored;
        this.isWaiting = hasPlacedGroups;
        this.waitNanos = WAIT_PERIODS * reportNanos;
        this.scheduler = scheduler;
        this.reconciler = reconciler;
        this.store = store;
    }

    /** Whether this node knows that it was removed from the cluster. */
    public boolean isRemoved() {
        return removedInEpoch.isPresent();
    }

    /** The failure that says that this node was removed; empty unless it knows that. */
    public Optional<Failure.Fenced> fence() {
        return isRemoved() ? Optional.of(REMOVED) : Optional.empty();
    }

    /** Whether this node has applied the removal of the given node. */
    public boolean knowsRemovalOf(NodeId node) {
        return reconciler.first().state.members().filter(it -> it.isRemoved(node)).isPresent();
    }

    /**
     * Handles a peer's report that this node was removed. The nodes that a recovery or a promotion
     * has left behind may go on, remove the survivors, and add members. So the report counts only
     * if it cannot come from one of those.
     */
    public void reportedBy(NodeId peer) {
        Members members = members();
        boolean mayBeLeftBehind =
                members.isRemoved(peer) || (members.epoch() > 0 && members.find(peer).isEmpty());
        if (!mayBeLeftBehind) markRemoved();
    }

    private void markRemoved() {
        if (isRemoved()) return;
        removedInEpoch = OptionalLong.of(members().epoch());
        store.accept(members().epoch());
    }

    private Members members() {
        return reconciler.first().engine.view().members();
    }

    /** Follows group 1. The event loop calls this after each scheduler pass. */
    public void run(long nowNanos) {
        if (nowNanos < nextCheckNanos) return;
        nextCheckNanos = nowNanos + CHECK_NANOS;
        followMembership();
        if (startNanos.isEmpty()) startNanos = OptionalLong.of(nowNanos);
        if (nowNanos - startNanos.getAsLong() >= waitNanos) isWaiting = false;
        if (isWaiting && !isReading && reconciler.first().engine.view().leader().isPresent()) {
            isReading = true;
            var callback = ReadCallback.of((_, _) -> caughtUp(), _ -> isReading = false);
            scheduler.post(
                    GroupId.FIRST,
                    new ReplicaInput.Read(ReplicaInput.ReadLevel.LINEARIZABLE, callback));
        }
    }

    /** A recovery or a promotion that keeps this node begins an epoch, and undoes its removal. */
    private void followMembership() {
        Members members = members();
        if (members.find(self).isEmpty()) {
            if (knowsRemovalOf(self)) markRemoved();
        } else if (isRemoved() && members.epoch() > removedInEpoch.getAsLong()) {
            removedInEpoch = OptionalLong.empty();
        }
    }

    private void caughtUp() {
        followMembership();
        isWaiting = false;
    }

    /** Why this node must refuse a request to a group or ring; empty if it need not. */
    public Optional<Failure> whyNot(GroupId group, ReplicaInput.Request request) {
        if ((!isRemoved() && !isWaiting) || !needsCurrentState(request)) return Optional.empty();
        if (!isRemoved() && reconciler.directory().replicasOf(group).isEmpty())
            return Optional.empty();
        Failure why = scheduler.fence().orElse(isRemoved() ? REMOVED : STARTING);
        return Optional.of(redirect(group).orElse(why));
    }

    /** Sends a client on to the group's leader, if this node follows one. */
    private Optional<Failure> redirect(GroupId group) {
        return reconciler
                .find(group)
                .map(managed -> managed.engine.view())
                .filter(view -> !view.leads() && scheduler.fence().isEmpty())
                .flatMap(EngineView::leader)
                .filter(leader -> scheduler.connected().contains(leader.node()))
                .map(leader -> new Failure.NotLeader(Optional.of(leader)));
    }

    private static boolean needsCurrentState(ReplicaInput.Request request) {
        return switch (request) {
            case ReplicaInput.Write _, ReplicaInput.ReadBounded _ -> true;
            case ReplicaInput.Read read -> read.level() == ReplicaInput.ReadLevel.LINEARIZABLE;
            case ReplicaInput.RingCall ring -> !ring.call().readsOneReplica();
            case ReplicaInput.ReadRequest _, ReplicaInput.Change _, ReplicaInput.Transfer _ ->
                    false;
        };
    }
}
