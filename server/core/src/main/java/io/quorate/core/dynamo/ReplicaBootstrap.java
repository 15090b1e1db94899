package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingMetadata.DataState;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingStatus;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Bootstraps a replica that is new or has lost data. It runs a full sync with every peer, one at a
 * time, before it serves. The replica then has every acknowledged write that still exists on any
 * peer, even one written with W = 1. If no peer was complete, lost rows would pass for absent ones,
 * so the replica waits for the operator.
 */
final class ReplicaBootstrap {

    private final RingContext ctx;

    /** The peers with which a full sync has completed since the last data loss. */
    private final Set<NodeId> syncedPeers = new TreeSet<>();

    /** The peers that have seen the same writes as this replica, but whose row digests differ. */
    private final Set<NodeId> differing = new TreeSet<>();

    private Optional<FullSync> fullSync = Optional.empty();
    private boolean hasSyncedWithCompletePeer;
    private boolean isLossLogged;

    ReplicaBootstrap(RingContext ctx) {
        this.ctx = ctx;
    }

    boolean isSyncing() {
        return fullSync.isPresent();
    }

    /** Whether this replica is serving, or has fully synced with a peer whose data was complete. */
    boolean hasData() {
        return ctx.is(ReplicaCondition.SERVING) || hasSyncedWithCompletePeer;
    }

    /** Whether this replica has merged all peers, and may not serve because none was complete. */
    boolean awaitsRecovery() {
        return hasMergedAll() && !hasSyncedWithCompletePeer && !ctx.ring().acceptsLoss(ctx.seat());
    }

    private boolean hasMergedAll() {
        return isJoining() && syncedPeers.containsAll(ctx.peers());
    }

    /** Stops serving requests, because this replica may have lost acknowledged writes. */
    void onDataLoss(String evidence) {
        RingMetadata metadata = ctx.buffer.metadata();
        boolean isCorrupt = metadata.dataState() instanceof DataState.Corrupt;
        ctx.buffer.change(isCorrupt ? metadata : metadata.with(new DataState.Incomplete()));
        if (ctx.is(ReplicaCondition.OUTSIDE)) return;
        restart();
        ctx.peers().forEach(ctx.clockExchange::dropReport);
        ctx.count(RingStatus.Count.LOSSES);
        ctx.log("serves nothing until it has merged the other replicas, because " + evidence);
        ctx.clockExchange.exchangeSoon();
    }

    /**
     * Discards all progress of the full sync with the peers. Called after data loss, or when this
     * replica's position in the replica set changes.
     */
    void restart() {
        syncedPeers.clear();
        hasSyncedWithCompletePeer = false;
        isLossLogged = false;
        fullSync.ifPresent(FullSync::giveUp);
    }

    void onReport(NodeId from, ClockReport its) {
        if (its.isComplete() && awaitsRecovery()) syncedPeers.remove(from);
        if (!ctx.is(ReplicaCondition.SERVING) || !ctx.peers().contains(from)) return;
        ClockReport own = ctx.clockExchange.ownReport(from);
        if (!own.seen().covers(its.reportedByReceiver())) {
            onDataLoss(from + " knows of writes that this disk once had");
        } else if (own.isSteady()
                && its.digest() != own.digest()
                && ctx.clockExchange.allReport(
                        ctx.peers(), each -> each.isSteady() && each.seen().equals(own.seen()))) {
            differing.add(from);
        }
    }

    /** Cancels or starts full syncs. A joining replica starts serving after its last full sync. */
    void reconcile() {
        fullSync.filter(current -> !needsFullSync(current.peer())).ifPresent(FullSync::giveUp);
        if (isSyncing() || !ctx.acceptsRows()) return;
        if (awaitsRecovery()) {
            if (!isLossLogged) ctx.log("serves nothing, because " + RingRefusals.INCOMPLETE.why());
            isLossLogged = true;
        } else if (hasMergedAll()) {
            ctx.buffer.change(ctx.buffer.metadata().with(new DataState.Joined(ctx.seat())));
            ctx.log("has merged the other replicas, and serves");
        }
        for (NodeId peer : ctx.peers()) {
            Optional<ClockReport> report = ctx.clockExchange.reportOf(peer);
            if (report.isEmpty() || !needsFullSync(peer)) continue;
            fullSync =
                    Optional.of(new FullSync(ctx, peer, end -> onEnded(peer, report.get(), end)));
            return;
        }
    }

    private boolean isJoining() {
        return ctx.buffer.metadata().condition(ctx.self) == ReplicaCondition.JOINING;
    }

    private boolean needsFullSync(NodeId peer) {
        if (!ctx.peers().contains(peer)) return false;
        if (isJoining()) return !syncedPeers.contains(peer);
        DotSet seen = ctx.buffer.clock().seen();
        return differing.contains(peer)
                || !ctx.clockExchange.allReport(List.of(peer), its -> seen.covers(its.unlisted()));
    }

    void onPage(RingMessage.FullSyncResponse response) {
        fullSync.ifPresent(current -> current.onPage(response));
    }

    private void onEnded(NodeId peer, ClockReport atStart, FullSync.End end) {
        // The peer may have lost data between its report and the sync.
        boolean wasComplete =
                atStart.isComplete() && fullSync.orElseThrow().seenAtStart().covers(atStart.seen());
        fullSync = Optional.empty();
        differing.remove(peer);
        if (end == FullSync.End.COMPLETE) {
            syncedPeers.add(peer);
            hasSyncedWithCompletePeer |= wasComplete;
        }
        ctx.clockExchange.dropReport(peer);
        ctx.timers.defer(this::reconcile);
    }
}
