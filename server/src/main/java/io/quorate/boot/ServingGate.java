package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.Quantities;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.console.RecentEvents.Kind;
import io.quorate.boot.storage.JournalBinding;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.boot.storage.RemovalFile;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.GroupReconciler;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.replica.node.RemovalGuard;
import io.quorate.replica.placement.PlacementHost;
import io.quorate.replica.watch.WatchHub;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Refuses clients while the other members reject this node, because it lost its disk or would begin
 * an empty cluster beside their data. Also persists and logs whether those members have accepted
 * this node's data directory, and whether they have removed the node. Runs on the event loop.
 */
final class ServingGate {

    private static final Logger LOG = LoggerFactory.getLogger(ServingGate.class);

    /** The delay before retrying a failed write of a file. */
    static final long RETRY_SECONDS = 5;

    private final KvdConfig config;
    private final NodeStorage storage;
    private final GroupScheduler scheduler;
    private final EventLoop eventLoop;
    private final RecentEvents events;
    private final Set<WatchHub> watches = new LinkedHashSet<>();
    private volatile DataDirStatus current;
    private Optional<RemovalGuard> removal = Optional.empty();

    ServingGate(
            KvdConfig config,
            NodeStorage storage,
            GroupScheduler scheduler,
            EventLoop eventLoop,
            RecentEvents events) {
        this.config = config;
        this.storage = storage;
        this.scheduler = scheduler;
        this.eventLoop = eventLoop;
        this.events = events;
        this.current = storage.binding().status();
    }

    /** Creates the check that keeps this node from voting if its disk was wiped. */
    LostDiskGuard lostDiskGuard() {
        var members = storage.first().recovered().members();
        long waitNanos = config.cluster().newClusterWait().toNanos();
        var lostDiskGuard =
                new LostDiskGuard(config.id(), current, members, waitNanos, this::statusChanged);
        if (!config.isJoining() && storage.directory().identity().restoreId().isEmpty())
            lostDiskGuard.foundsEmptyCluster();
        logStatus(lostDiskGuard.status());
        return lostDiskGuard;
    }

    /** Creates and installs the check that keeps this node from serving once it was removed. */
    RemovalGuard removalGuard(GroupReconciler reconciler) {
        var guard =
                new RemovalGuard(
                        config.id(),
                        storage.directory().removedInEpoch(),
                        storage.roster().directory().hasPlacedGroups(),
                        PlacementHost.REPORT_NANOS,
                        scheduler,
                        reconciler,
                        this::removed);
        scheduler.admitBy(guard::whyNot);
        removal = Optional.of(guard);
        return guard;
    }

    private void removed(long epoch) {
        writeRemoval(epoch);
        LOG.warn(
                "this node was removed from the cluster, and takes no more writes. Stop it when"
                        + " 'kvctl member list' shows the change as finished");
    }

    private void writeRemoval(long epoch) {
        try {
            RemovalFile.write(storage.directory().path(), epoch);
        } catch (IOException e) {
            retry(RemovalFile.FILE, e, () -> writeRemoval(epoch));
        }
    }

    DataDirStatus status() {
        return current;
    }

    /** Whether the other members refuse this node. Any thread may call this. */
    boolean isRefused() {
        return current instanceof DataDirStatus.Refused;
    }

    /** Registers a group's watches, to be stopped if peers refuse this node or have removed it. */
    void register(WatchHub hub) {
        watches.add(hub);
        removal.ifPresent(guard -> hub.followRemoval(guard::isRemoved));
        whyNotServe().ifPresent(this::refuseClients);
    }

    /**
     * If the other members have accepted this node's data directory, tells the local replica of
     * group 1. A new cluster can then hold its first election at once.
     */
    void announceAcceptance() {
        if (current instanceof DataDirStatus.Confirmed)
            scheduler.post(GroupId.FIRST, new ReplicaInput.Accepted());
    }

    void unregister(WatchHub hub) {
        watches.remove(hub);
    }

    private void statusChanged(DataDirStatus status) {
        current = status;
        write(status);
        logStatus(status);
        announceAcceptance();
        Optional<Failure> refusal = whyNotServe();
        if (refusal.isPresent()) {
            refuseClients(refusal.get());
        } else if (scheduler.isRefusing()) {
            scheduler.refuseAll(Optional.empty());
            watches.forEach(WatchHub::installed);
        }
    }

    /**
     * Writes the data directory's status to the disk, unless a newer status has replaced it. A
     * failed write is retried later.
     */
    private void write(DataDirStatus status) {
        if (!status.equals(current)) return;
        try {
            new JournalBinding(storage.journal().identity(), status)
                    .write(storage.directory().path());
        } catch (IOException e) {
            retry(JournalBinding.FILE, e, () -> write(status));
        }
    }

    private void retry(String file, IOException failure, Runnable write) {
        LOG.error(
                "cannot write the file '{}', and tries again in {} s: {}",
                file,
                RETRY_SECONDS,
                failure.toString());
        var _ = eventLoop.schedule(write, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    private Optional<Failure> whyNotServe() {
        return switch (current) {
            case DataDirStatus.Refused(NodeId by) -> Optional.of(new Failure.DiskLost(by));
            case DataDirStatus.Blocked(NodeId by) ->
                    Optional.of(new Failure.Fenced(whyBlocked(by)));
            case DataDirStatus.Confirmed _, DataDirStatus.New _, DataDirStatus.Unconfirmed _ ->
                    Optional.empty();
        };
    }

    private static String whyBlocked(NodeId by) {
        return "begins no empty cluster, because " + by + " holds the data of another one";
    }

    private void refuseClients(Failure why) {
        scheduler.refuseAll(Optional.of(why));
        watches.forEach(WatchHub::quarantined);
    }

    private void logStatus(DataDirStatus status) {
        switch (status) {
            case DataDirStatus.Confirmed _ -> {}
            case DataDirStatus.New _ ->
                    LOG.info(
                            "the data directory is new: this node takes part as soon as every other"
                                    + " member has accepted it, or after {} without those that do"
                                    + " not answer",
                            Quantities.format(config.cluster().newClusterWait()));
            case DataDirStatus.Unconfirmed _ -> {
                // The warning below is for a node that believes its cluster is new. A joining node
                // does not need it, because it joins members that have data.
                if (config.isJoining()) return;
                LOG.warn(
                        "this node now takes part, although not every member has answered. If the"
                                + " cluster is not new and other members have lost their disks too,"
                                + " stop this node, and first start the members that still have"
                                + " their disks");
            }
            case DataDirStatus.Blocked(NodeId by) -> {
                LOG.error(
                        "this node {}. To add this node to that cluster, run 'kvctl member add'"
                                + " there, and start this node with --join and an empty --data-dir."
                                + " To restore a backup, give every member the same --restore-from"
                                + " and an empty --data-dir. To begin an empty cluster, stop {}",
                        whyBlocked(by),
                        by);
                events.add(Kind.ALARM, "this node " + whyBlocked(by));
            }
            case DataDirStatus.Refused(NodeId by) -> {
                LOG.error(
                        "this node has lost its data directory ({} knows it by another one), and"
                                + " takes no part in the cluster. Replace it: 'kvctl member"
                                + " replace {} NEW-NAME=HOST:PORT'. If a majority has lost its"
                                + " disks, run 'kvctl doctor'",
                        by,
                        config.id());
                events.add(
                        Kind.ALARM,
                        "this node has lost its data directory ("
                                + by
                                + " knows another one), and takes no part in the cluster");
            }
        }
    }
}
