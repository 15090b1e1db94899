package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.PeerBudgetShares;
import io.quorate.core.Timed;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.Store;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.snapshot.CatchUpTracker;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.NearbySource;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotMessage;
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
final class SnapshotCoordinator
        implements Timed,
                SnapshotSender.Owner,
                SnapshotReceiver.Owner,
                JournalTrimmer.SnapshotReceivers {

    /** What the replica does. */
    interface Owner {

        /**
         * A member that was to get a snapshot now has everything up to an entry, or got nothing.
         */
        void snapshotEnded(NodeId to, Optional<LogId> base);

        /** Stops applying entries until {@link #snapshotInstalled}. */
        void snapshotInstalling();

        /** Continues with the snapshot's state. */
        void snapshotInstalled(Manifest manifest, Store store);

        /** The index up to which this node has the committed entries for its state. */
        long commitIndex();

        /** Whether this node accepts a member's state. */
        boolean mayComeFrom(NodeId member);

        /** Where a snapshot of this state would end; empty if no member may get one. */
        OptionalLong sendableIndex();

        /**
         * Whether a member must wait for this state, because its copy could decide a divergence.
         */
        boolean isWithheldFrom(NodeId member);

        /** A member's health, as it has reported it. */
        ReplicaHealth healthOf(NodeId member);

        SiteStatus site();

        /** The last index that the journal has dropped. */
        long releasedIndex();
    }

    /** How often a transfer that is under way gets its share of the rate, and is checked. */
    private static final long PACE_NANOS = 5_000_000;

    /** How often a group checks whether it is its turn to send. */
    private static final long WAIT_NANOS = 100_000_000;

    private static final String DIVERGED =
            "the members' data differs, and the operator has not chosen this node's: see 'End a"
                    + " division' in docs/operators/corruption.md";

    private final GroupId group;
    private final ReplicaPorts ports;
    private final Engine engine;
    private final Owner owner;
    private final SnapshotSender sending;
    private final SnapshotReceiver receiving;
    private final CatchUpTracker catchUp;
    private final NearbySource nearby;
    private final PeerBudgetShares transfers;

    /** The members that need a snapshot, and still get those of other groups or must get none. */
    private final SortedSet<NodeId> waiting = new TreeSet<>();

    /** Those of them that must get none. Each is reported once. */
    private final SortedSet<NodeId> withheld = new TreeSet<>();

    private long nowNanos;
    private long tickedNanos;

    /**
     * @param engine its status says how far the other members are
     */
    SnapshotCoordinator(
            GroupId group,
            ReplicaPorts ports,
            ReplicaLimits limits,
            NodeQuotas quotas,
            Engine engine,
            Owner owner) {
        this.engine = engine;
        this.group = group;
        this.ports = ports;
        this.owner = owner;
        this.sending =
                new SnapshotSender(ports.snapshots(), this, limits.snapshots(), quotas.snapshots());
        this.transfers = quotas.transfers();
        this.nearby = new NearbySource(limits.snapshots());
        this.receiving = new SnapshotReceiver(ports.snapshots(), this, limits.snapshots());
        this.catchUp = new CatchUpTracker(limits.snapshots().retentionNanos());
    }

    /** A member needs a snapshot. */
    void begin(long now, NodeId to) {
        waiting.remove(to);
        if (owner.sendableIndex().isEmpty()) sending.deny(to);
        else if (owner.isWithheldFrom(to)) withhold(to);
        else if (tryAcquireSlot(to)) sending.begin(now, to);
        else waiting.add(to);
    }

    private void withhold(NodeId to) {
        waiting.add(to);
        if (withheld.add(to)) event(new SnapshotEvent.NotSent(to, DIVERGED));
    }

    /**
     * Ends the transfers that must not go on, because the states are now known to have diverged.
     */
    void stopWithheld() {
        sending.stop(owner::isWithheldFrom, DIVERGED);
    }

    private boolean tryAcquireSlot(NodeId to) {
        if (transfers.to(to).capacity() == 0) return false;
        transfers.to(to).hold(1);
        return true;
    }

    /** Requests a snapshot from a member that is newer than this state. */
    void requestState(NodeId member, long afterIndex) {
        send(member, new SnapshotMessage.Needed(afterIndex));
    }

    /**
     * Returns true if an offer from another site waits, because the neighbours are asked for a
     * snapshot or one of them sends it.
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
        // Offers are recorded during a neighbour's transfer too, so that a failed transfer does not
        // reset the timeout.
        boolean defers = nearby.defers(now, offered, rank, isOnItsWay);
        if (!isReceiving()) {
            if (!defers) return false;
            others.forEach(neighbour -> requestState(neighbour, index - 1));
        }
        send(from, new SnapshotMessage.Busy(offered.id()));
        return true;
    }

    /** Drops the snapshot that is arriving, unless it is being installed. */
    void stopReceiving() {
        receiving.cancel("this node is frozen or fenced");
    }

    /** Whether this node is receiving a snapshot. */
    boolean isReceiving() {
        return !receiving.isIdle();
    }

    /** The snapshots that this node is sending. */
    List<SnapshotProgress> sending() {
        return sending.progress();
    }

    /** The snapshot that this node is receiving. */
    Optional<SnapshotProgress> receiving() {
        return receiving.progress();
    }

    /** Stops sending this state. */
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

    /** If a slot or the last entries are lacking, the member's next request tries again. */
    private void serve(NodeId member, long afterIndex) {
        OptionalLong index = owner.sendableIndex();
        if (index.isEmpty()) return;
        boolean willOffer = owner.commitIndex() > afterIndex && !sending.hasTakingFailed();
        if (willOffer && !owner.site().far().isEmpty())
            send(member, new SnapshotMessage.Preparing());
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

    /**
     * The journal must keep everything after this index for members that get a snapshot, or have
     * just got one.
     */
    @Override
    public long neededIndex() {
        return Math.min(sending.neededIndex(), catchUp.neededIndex());
    }

    @Override
    public long snapshotBytes() {
        return sending.lastBytes();
    }

    @Override
    public void send(NodeId to, SnapshotMessage message) {
        ports.outbox().send(group, to, message);
    }

    @Override
    public void event(SnapshotEvent event) {
        ports.observer().snapshot(event);
    }

    @Override
    public void ended(NodeId to, Optional<LogId> base) {
        transfers.to(to).hold(0);
        withheld.remove(to);
        base.ifPresent(held -> catchUp.begin(nowNanos, to, held.index()));
        owner.snapshotEnded(to, base);
    }

    @Override
    public boolean areFarTogether(NodeId one, NodeId other) {
        return owner.site().areFarTogether(one, other);
    }

    @Override
    public long releasedIndex() {
        return owner.releasedIndex();
    }

    @Override
    public long appliedIndex() {
        return owner.sendableIndex().orElse(Long.MAX_VALUE);
    }

    @Override
    public long commitIndex() {
        return owner.commitIndex();
    }

    @Override
    public boolean mayComeFrom(NodeId member) {
        return owner.mayComeFrom(member);
    }

    @Override
    public void installing() {
        owner.snapshotInstalling();
    }

    @Override
    public void installed(Manifest manifest, Store store) {
        owner.snapshotInstalled(manifest, store);
    }
}
