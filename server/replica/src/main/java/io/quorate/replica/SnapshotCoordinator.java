package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.PeerBudgetShares;
import io.quorate.core.Timed;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.LogId;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.snapshot.CatchUpTracker;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.NearbySource;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotLimits;
import io.quorate.replica.snapshot.SnapshotMessage;
import io.quorate.replica.snapshot.SnapshotPort;
import io.quorate.replica.snapshot.SnapshotProgress;
import io.quorate.replica.snapshot.SnapshotReceiver;
import io.quorate.replica.snapshot.SnapshotResult;
import io.quorate.replica.snapshot.SnapshotSender;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Coordinates a replica's snapshot transfers. It passes inputs to the sender and the receiver, and
 * acts on their results.
 */
final class SnapshotCoordinator implements Timed, JournalTrimmer.SnapshotReceivers {

    /** What the snapshot coordinator, sender and receiver need from their replica. */
    interface Owner extends SnapshotSender.Owner, SnapshotReceiver.Owner {

        /**
         * Whether a member must not get this node's snapshot. While the replicas' states have
         * diverged, this node's state may be the corrupt one, and must not spread to a majority.
         * The operator lifts this ban by choosing to keep this node's state.
         */
        boolean isWithheldFrom(NodeId member);

        /** A member's health, as the member has reported it. */
        ReplicaHealth healthOf(NodeId member);

        SiteStatus site();
    }

    /** The tick interval during a snapshot transfer, for rate limiting and timeouts. */
    private static final long PACE_NANOS = 5_000_000;

    /** How often a waiting group checks for a free snapshot transfer slot. */
    private static final long WAIT_NANOS = 100_000_000;

    private static final String DIVERGED =
            "the members' data differs, and the operator has not chosen this node's: see 'A"
                    + " division' in docs/operators/when-things-break.md";

    private final Engine engine;
    private final Owner owner;
    private final SnapshotSender sending;
    private final SnapshotReceiver receiving;
    private final CatchUpTracker catchUp;
    private final NearbySource nearby;
    private final PeerBudgetShares transfers;

    /** Members whose snapshot is delayed by the limit on transfers, or by diverged replicas. */
    private final SortedSet<NodeId> waiting = new TreeSet<>();

    /** The members denied a snapshot because replicas diverged. Used to log each denial once. */
    private final SortedSet<NodeId> withheld = new TreeSet<>();

    private long nowNanos;
    private long tickedNanos;

    /** Creates a coordinator, which asks {@code engine} how far other members have caught up. */
    SnapshotCoordinator(
            SnapshotPort port,
            SnapshotLimits limits,
            NodeQuotas quotas,
            Engine engine,
            Owner owner) {
        this.engine = engine;

        this.owner = owner;
        this.sending = new SnapshotSender(port, owner, limits, quotas.snapshots());
        this.transfers = quotas.transfers();
        this.nearby = new NearbySource(limits);
        this.receiving = new SnapshotReceiver(port, owner, limits);
        this.catchUp = new CatchUpTracker(limits.retentionNanos());
    }

    /** Starts sending a snapshot to a member, or queues or denies the transfer. */
    void begin(long now, NodeId to) {
        waiting.remove(to);
        if (owner.sendableIndex().isEmpty()) sending.deny(to);
        else if (owner.isWithheldFrom(to)) withhold(to);
        else if (tryAcquireSlot(to)) sending.begin(now, to, 0);
        else waiting.add(to);
    }

    private void withhold(NodeId to) {
        waiting.add(to);
        if (withheld.add(to)) owner.event(new SnapshotEvent.NotSent(to, DIVERGED));
    }

    /**
     * Aborts the outgoing snapshot transfers that are unsafe now that the replicas' states differ.
     * This node's state may be the corrupt one. Copying it to another replica could give the
     * corrupt state a majority.
     */
    void stopWithheld() {
        sending.stop(owner::isWithheldFrom, DIVERGED);
    }

    private boolean tryAcquireSlot(NodeId to) {
        if (transfers.to(to).capacity() == 0) return false;
        transfers.to(to).hold(1);
        return true;
    }

    /** Asks a member for a snapshot that is newer than the given index. */
    void requestState(NodeId member, long afterIndex) {
        owner.send(member, new SnapshotMessage.Needed(afterIndex));
    }

    /**
     * Defers a snapshot offer from another site, to get the snapshot from a member of this site
     * instead. Returns whether the offer was deferred.
     */
    boolean asksNeighbours(long now, NodeId from, Manifest offered) {
        SiteStatus site = owner.site();
        long index = offered.applied().index();
        boolean isCrossing =
                receiving().map(SnapshotProgress::peer).filter(site.far()::containsKey).isPresent();
        if (!site.far().containsKey(from) || isCrossing || index <= owner.commitIndex())
            return false;
        List<NodeId> others =
                site.neighbours().stream().filter(it -> !it.equals(site.self())).toList();
        int rank = site.neighbours().indexOf(site.self());
        boolean isOnItsWay =
                others.stream().anyMatch(it -> owner.healthOf(it) == ReplicaHealth.BEHIND);
        // Put off a snapshot offer from another site, in case a node of this site can send the
        // snapshot. Call defers() even while a transfer within this site runs, to keep the wait's
        // timer going. Otherwise the wait would start over if that transfer failed.
        boolean defers = nearby.defers(now, offered, rank, isOnItsWay);
        if (!isReceiving()) {
            if (!defers) return false;
            others.forEach(neighbour -> requestState(neighbour, index - 1));
        }
        owner.send(from, new SnapshotMessage.Busy(offered.id()));
        return true;
    }

    /** Drops the snapshot that is arriving, unless it is being installed. */
    void stopReceiving() {
        receiving.cancel("this node is frozen or fenced");
    }

    boolean isReceiving() {
        return !receiving.isIdle();
    }

    List<SnapshotProgress> sending() {
        return sending.progress();
    }

    Optional<SnapshotProgress> receiving() {
        return receiving.progress();
    }

    /** Aborts all outgoing snapshot transfers. */
    void stopSending() {
        sending.stop();
    }

    @Override
    public void tick(long now) {
        nowNanos = now;
        tickedNanos = now;
        for (NodeId to : List.copyOf(waiting)) begin(now, to);
        sending.tick(now);
        receiving.tick(now);
        if (!catchUp.isEmpty()) catchUp.tick(now, engine.status());
    }

    @Override
    public void arm(Alarm alarm) {
        if (!waiting.isEmpty()) alarm.at(tickedNanos + WAIT_NANOS);
        boolean isBusy = !sending.isIdle() || !receiving.isIdle() || !catchUp.isEmpty();
        if (isBusy) alarm.at(tickedNanos + PACE_NANOS);
        else if (receiving.hasStaleLeftovers()) alarm.atOnce();
        else sending.armRelease(alarm);
    }

    void receive(long now, NodeId from, SnapshotMessage message) {
        nowNanos = now;
        switch (message) {
            case SnapshotMessage.Needed(long afterIndex) -> serve(from, afterIndex);
            case SnapshotMessage.Preparing() -> {
                if (owner.healthOf(from) == ReplicaHealth.FIT)
                    nearby.preparing(nowNanos, owner.commitIndex());
            }
            case SnapshotMessage.Offer offer -> receiving.receive(nowNanos, from, offer);
            case SnapshotMessage.Chunk chunk -> receiving.receive(nowNanos, chunk);
            case SnapshotMessage.Busy busy -> sending.receive(nowNanos, from, busy);
            case SnapshotMessage.ChunkRequest request -> sending.receive(nowNanos, from, request);
            case SnapshotMessage.Ended ended -> sending.receive(nowNanos, from, ended);
        }
    }

    /**
     * Serves a member's request for a snapshot. Sends no snapshot if too many transfers are
     * running, or if this node's state is not new enough yet. The member will ask again.
     */
    private void serve(NodeId member, long afterIndex) {
        OptionalLong index = owner.sendableIndex();
        if (index.isEmpty()) return;
        boolean willOffer = owner.commitIndex() > afterIndex && !sending.hasTakingFailed();
        if (willOffer && !owner.site().far().isEmpty())
            owner.send(member, new SnapshotMessage.Preparing());
        if (index.getAsLong() > afterIndex && tryAcquireSlot(member))
            sending.begin(nowNanos, member, afterIndex);
    }

    void handle(long now, SnapshotResult result) {
        nowNanos = now;
        switch (result) {
            case SnapshotResult.Taken taken -> sending.taken(nowNanos, taken.manifest());
            case SnapshotResult.Read read -> sending.read(read);
            case SnapshotResult.Begun started -> receiving.begun(nowNanos, started);
            case SnapshotResult.Written written -> receiving.written(nowNanos, written);
            case SnapshotResult.Finished finished -> receiving.finished(finished);
            case SnapshotResult.NoSpace full -> receiving.noSpace(now, full);
            case SnapshotResult.Failed failed -> receiving.failed(failed);
            case SnapshotResult.Installed installed -> receiving.installed(nowNanos, installed);
        }
    }

    /** The index after which the journal must keep all entries for snapshot receivers. */
    @Override
    public long neededIndex() {
        return Math.min(sending.neededIndex(), catchUp.neededIndex());
    }

    @Override
    public long snapshotBytes() {
        return sending.lastBytes();
    }

    /**
     * Ends a snapshot transfer. On success, keeps the log entries after the snapshot until the
     * receiver has caught up.
     */
    void ended(NodeId to, Optional<LogId> base) {
        transfers.to(to).hold(0);
        withheld.remove(to);
        base.ifPresent(held -> catchUp.begin(nowNanos, to, held.index()));
    }
}
