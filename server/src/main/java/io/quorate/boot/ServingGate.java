package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.boot.config.KvdConfig;
import io.quorate.boot.config.Quantities;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.console.RecentEvents.Kind;
import io.quorate.boot.storage.JournalBinding;
import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.node.GroupScheduler;
import io.quorate.replica.node.LostDiskGuard;
import io.quorate.replica.watch.WatchHub;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Refuses clients while the other members reject this node because it lost its disk. Also persists
 * and logs whether those members have accepted this node's data directory. Runs on the event loop.
 */
final class ServingGate {

    private static final Logger LOG = LoggerFactory.getLogger(ServingGate.class);

    /** The delay before retrying a failed write of the {@code JournalBinding} file. */
    static final long RETRY_SECONDS = 5;

    private final KvdConfig config;
    private final NodeStorage storage;
    private final GroupScheduler scheduler;
    private final EventLoop eventLoop;
    private final RecentEvents events;
    private final Set<WatchHub> watches = new LinkedHashSet<>();
    private volatile DataDirStatus current;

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
        logStatus(lostDiskGuard.status());
        return lostDiskGuard;
    }

    /** Whether the other members refuse this node. Any thread may call this. */
    boolean isRefused() {
        return current instanceof DataDirStatus.Refused;
    }

    /** Registers a group's watches, to be stopped if peers refuse this node's data directory. */
    void register(WatchHub hub) {
        watches.add(hub);
        if (current instanceof DataDirStatus.Refused refused) refuseClients(refused.by());
    }

    /**
     * If the other members have accepted this node's data directory, tells the local replica of the
     * metadata group (group 1). A new cluster can then hold its first election at once.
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
        if (status instanceof DataDirStatus.Refused refused) {
            refuseClients(refused.by());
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
            LOG.error(
                    "cannot write the file '{}', and tries again in {} s: {}",
                    JournalBinding.FILE,
                    RETRY_SECONDS,
                    e.toString());
            var _ = eventLoop.schedule(() -> write(status), RETRY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void refuseClients(NodeId knownBy) {
        scheduler.refuseAll(Optional.of(new Failure.DiskLost(knownBy)));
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
            case DataDirStatus.Refused(NodeId by) -> {
                LOG.error(
                        "this node has lost its data directory ({} knows it by another one), and"
                                + " takes no part in the cluster. Replace it: 'kvctl member"
                                + " replace {} NEW-NAME=HOST:PORT'. If a majority has lost its"
                                + " disks, see 'Recover from lost disks' in docs/operating.md",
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
