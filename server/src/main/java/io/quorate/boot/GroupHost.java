package io.quorate.boot;

import io.quorate.adapter.file.StateThread.Flush;
import io.quorate.boot.storage.FileDescriptorBudget;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.ResourceBudgets;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.command.Route;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.directory.Roster;
import io.quorate.core.engine.GroupId;
import io.quorate.core.planner.DiskUsage;
import io.quorate.replica.dynamo.RingStoreScan;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.placement.PlacementHost;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Opens and closes the replicas of all groups and rings on this node. A dedicated thread persists
 * each new keyspace directory (the list of keyspaces and their groups), then opens and closes
 * replicas to match it. Thread-safe.
 */
final class GroupHost {

    private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);

    /**
     * The delay before a failed disk operation is retried. Also the timeout for closing a deleted
     * group's store.
     */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /** How often the rings' stores are asked for damage. */
    private static final long RING_CHECK_MILLIS = 500;

    /** The most that one step reads of a ring's store. This thread's other work waits meanwhile. */
    private static final long RING_SCAN_BYTES_MAX = 16 << 20;

    private final NodeContext node;
    private final ReplicaRegistry replicas;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("hosting").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    /** The replicas that no longer serve, but whose stores are still open. */
    private final Queue<HostedReplica> closing = new ConcurrentLinkedQueue<>();

    /** The replicas that no longer serve, and stay open for a backup that reads their snapshot. */
    private final Queue<HostedReplica> heldByBackups = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final HistoryAlarm historyAlarm = new HistoryAlarm();

    /**
     * The logs that the journal keeps without an open replica: retired ones, and those that were
     * not opened at startup for lack of file descriptors. They stay closed until a restart. A
     * group's votes are read from the journal only at startup, so a group that opened later would
     * not know how it had voted.
     */
    private final Set<GroupId> closedLogs = new TreeSet<>();

    /** Why the last attempt failed, so that retries do not repeat it in the log. */
    private String lastRefusal = "";

    GroupHost(NodeContext node) {
        this.node = node;
        this.replicas = node.threads().replicas();
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Opens all replicas in the stored roster (the list of this node's groups and rings), before
     * the journal's thread and the loop start.
     */
    void start(GroupStorage.LogSource log) throws IOException, JournalCorruptException {
        node.loop().run(replicas.first()::register);
        // Without group 1's state, no other group could tell who may call it.
        if (replicas.first().isDormant) return;
        replicas.onRosterChange(() -> thread.execute(this::reconcile));
        boolean areDeleted = deleteEnded();
        for (Roster.Assignment replica : roster().replicas()) {
            if (reserveDescriptors(replica.location())) host(replica, log);
            else closedLogs.add(replica.log());
        }
        if (!areDeleted) scheduleRetry();
        node.metrics().watchHistory(historyAlarm::isRaised);
        long period = HistoryAlarm.PERIOD.toNanos();
        var _ = thread.scheduleWithFixedDelay(this::checkHistory, 0, period, TimeUnit.NANOSECONDS);
        var _ =
                thread.scheduleWithFixedDelay(
                        this::checkDisk, 0, PlacementHost.REPORT_NANOS, TimeUnit.NANOSECONDS);
        var _ =
                thread.scheduleWithFixedDelay(
                        this::checkRings, 0, RING_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void checkRings() {
        try {
            scanRing();
        } catch (RuntimeException | Error failure) {
            // The executor would swallow the error, and never check the rings again.
            if (!thread.isShutdown()) node.fatal().accept(failure);
        }
        List<RingRepair> due =
                replicas.ofKind(HostedRing.class)
                        .map(ring -> ring.repair)
                        .filter(RingRepair::hasWork)
                        .toList();
        for (RingRepair repair : due) node.loop().run(repair::check);
    }

    /**
     * Reads on in the stores of the rings, which take turns at {@code --scrub-rate}. A ring's own
     * scrub comes only hours after the start, so a node that restarts often would never run it.
     */
    private void scanRing() {
        long perSecond = node.config().storage().scrubBytesPerSecond();
        if (perSecond == 0) return;
        long bytes = Math.clamp(perSecond / (1_000 / RING_CHECK_MILLIS), 1, RING_SCAN_BYTES_MAX);
        replicas.ofKind(HostedRing.class)
                .map(ring -> ring.startupScan)
                .filter(scan -> !scan.isDone())
                .min(Comparator.comparingLong(RingStoreScan::bytes))
                .ifPresent(scan -> scan.readMore(bytes));
    }

    /** The replicas that this node holds by the roster on its disk. */
    private Roster roster() {
        return replicas.stored().of(node.config().id());
    }

    private void checkDisk() {
        File disk = dataDir().toFile();
        long total = disk.getTotalSpace();
        if (total > 0)
            replicas.setDiskUsage(
                    new DiskUsage(Math.max(0, total - disk.getFreeSpace()), disk.getUsableSpace()));
    }

    private void checkHistory() {
        File disk = dataDir().toFile();
        if (disk.getTotalSpace() == 0) return;
        long bytes = replicas.ofKind(HostedGroup.class).mapToLong(HostedGroup::historyBytes).sum();
        historyAlarm.check(bytes, disk.getUsableSpace());
    }

    private Path dataDir() {
        return node.config().node().dataDir();
    }

    private void reconcile() {
        try {
            RosterFile next = replicas.roster();
            try {
                if (!next.equals(replicas.stored())) next.write(dataDir());
                replicas.setStored(next);
            } finally {
                // A retired replica stops even if a full disk cannot take the roster.
                unregisterRetired(next.of(node.config().id()));
            }
            purgeRetired();
            var unused =
                    heldByBackups.stream().filter(replica -> !replica.snapshots.isInUse()).toList();
            heldByBackups.removeAll(unused);
            closing.addAll(unused);
            if (!closeUnregistered(RETRY_DELAY, Flush.FIRST)
                    || !deleteEnded()
                    || !heldByBackups.isEmpty()) scheduleRetry();
            releaseDescriptors();
            openNew();
            lastRefusal = "";
        } catch (IOException refused) {
            if (!lastRefusal.equals(refused.toString()))
                LOG.error("cannot store or close a group, and tries again: {}", refused.toString());
            lastRefusal = refused.toString();
            scheduleRetry();
        } catch (JournalCorruptException | RuntimeException | Error failure) {
            if (!thread.isShutdown()) node.fatal().accept(failure);
        }
    }

    private void scheduleRetry() {
        if (isRetryScheduled.getAndSet(true)) return;
        Runnable retry =
                () -> {
                    isRetryScheduled.set(false);
                    reconcile();
                };
        var _ = thread.schedule(retry, RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void unregisterRetired(Roster newest) {
        for (HostedReplica ended : replicas.all()) {
            GroupId group = ended.id;
            if (!newest.isRetired(ended.log)) continue;
            replicas.remove(group);
            heldByBackups.add(ended);
            node.loop().run(ended::unregister);
            node.threads().awaitLoop();
            closedLogs.add(ended.log);
            boolean hasEnded = newest.directory().hasEnded(group);
            LOG.info("group={} has {}", group.value(), hasEnded ? "ended" : "moved away");
        }
    }

    private boolean closeUnregistered(Duration timeout, Flush flush) throws IOException {
        while (!closing.isEmpty() && closing.element().states.closeDirectories(timeout, flush))
            closing.remove();
        return closing.isEmpty();
    }

    /**
     * Deletes the files of removed groups. If a deletion fails, returns false instead of throwing,
     * so that the node can still open its other groups.
     */
    private boolean deleteEnded() throws IOException {
        boolean areAllGone = true;
        for (GroupId ended : replicas.stored().retiredOnDisk(dataDir(), node.config().id())) {
            if (heldByBackups.stream().anyMatch(held -> held.log.equals(ended))) continue;
            try {
                RosterFile.delete(dataDir(), ended);
            } catch (IOException refused) {
                LOG.error("cannot delete ended group {}: {}", ended.value(), refused.toString());
                areAllGone = false;
            }
        }
        return areAllGone;
    }

    private void openNew() throws JournalCorruptException {
        for (Roster.Assignment replica : roster().replicas()) {
            KeyspaceLocation location = replica.location();
            GroupId id = location.group();
            if (replicas.find(id).isPresent() || closedLogs.contains(replica.log())) continue;
            if (thread.isShutdown()) return;
            if (!reserveDescriptors(location)) {
                scheduleRetry();
                continue;
            }
            try {
                host(replica, GroupStorage.LogSource.NONE);
            } catch (IOException refused) {
                LOG.error(
                        "cannot open group {}, and tries again: {}",
                        id.value(),
                        refused.toString());
                scheduleRetry();
            }
        }
    }

    /**
     * Reserves file descriptors for one more store, by lowering the limit on client connections.
     * Returns false if not enough descriptors are free.
     */
    private boolean reserveDescriptors(KeyspaceLocation location) {
        FileDescriptorBudget descriptors = node.budgets().descriptors();
        int stores = openStores() + 1;
        if (stores <= descriptors.storesOpenedMax()) {
            divideDescriptors(stores);
            if (node.servers().connections() <= descriptors.clientConnections(stores)) return true;
        }
        if (replicas.withoutDescriptors.add(location.group())) {
            LOG.error(
                    "cannot open group {} of keyspace {}, because this process may open only {}"
                            + " files: raise its limit (ulimit -n) and restart it",
                    location.group().value(),
                    location.keyspace().name(),
                    descriptors.limit());
        }
        return false;
    }

    private int openStores() {
        return replicas.all().size() + heldByBackups.size() + closing.size();
    }

    private void divideDescriptors(int stores) {
        ResourceBudgets budgets = node.budgets();
        node.servers().limitConnections(budgets.descriptors().clientConnections(stores));
        budgets.stores().limitOpenFiles(budgets.descriptors().storeFiles(stores));
    }

    /**
     * Drops the journal records of retired replicas. The stored roster counts, because a restart
     * would open its replicas, and they must not have lost their votes.
     */
    private void purgeRetired() {
        for (GroupId group : List.copyOf(closedLogs)) {
            if (!roster().isRetired(group)) continue;
            closedLogs.remove(group);
            node.threads().journal().removeGroup(group);
        }
    }

    /** Divides the file descriptors anew among the remaining stores. */
    private void releaseDescriptors() {
        replicas.withoutDescriptors.retainAll(
                roster().replicas().stream()
                        .map(assignment -> assignment.location().group())
                        .toList());
        divideDescriptors(openStores());
    }

    private void host(Roster.Assignment assigned, GroupStorage.LogSource log)
            throws IOException, JournalCorruptException {
        KeyspaceLocation location = assigned.location();
        GroupId id = location.group();
        var listener = MetricsWiring.store(node.metrics());
        var opener = new GroupStorage.Opener(node.config(), node.budgets(), listener, log);
        HostedReplica replica =
                switch (location.route()) {
                    case Route.OnRing _ -> new HostedRing(node, location, opener.ring(location));
                    case Route.InGroup route -> {
                        var storage =
                                opener.group(assigned, route, replicas.stored().firstEpoch(route));
                        yield new HostedGroup(node, id, assigned.id(), route.engine(), storage);
                    }
                };
        node.loop().run(replica::register);
        replicas.add(id, replica);
        LOG.info("group={} keyspace={}", id.value(), location.keyspace().name());
    }

    /** Stops reacting to changes of the keyspace directory. */
    void stopFollowing() {
        thread.close();
    }

    /** Transfers all leaderships before a shutdown, so that no group waits for an election. */
    void transferLeaderships(Duration timeout) {
        var all =
                replicas.ofKind(HostedGroup.class)
                        .map(HostedGroup::transferLeadership)
                        .toArray(CompletableFuture<?>[]::new);
        var isInTime = CompletableFuture.allOf(all).thenApply(_ -> true);
        if (!isInTime.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join())
            LOG.warn("leadership transfer timed out");
    }

    /** Stops all replicas from starting new background tasks on the disk. */
    void stopWork() {
        replicas.all().forEach(replica -> replica.states.stop());
        heldByBackups.forEach(replica -> replica.states.stop());
    }

    /**
     * Closes all stores; call it after the event loop has ended. If closing one store fails, the
     * rest are closed without a flush. Returns false if a store's background task is still running
     * at the timeout.
     */
    boolean close(Duration timeout, Flush flush) throws IOException {
        closing.addAll(replicas.all());
        while (!heldByBackups.isEmpty()) closing.add(heldByBackups.remove());
        return closeAll(timeout, flush);
    }

    /** Whether {@link #close} has left a store open. */
    boolean hasOpenStores() {
        return !closing.isEmpty();
    }

    private boolean closeAll(Duration timeout, Flush flush) throws IOException {
        try {
            return closeUnregistered(timeout, flush);
        } catch (IOException | RuntimeException | Error failure) {
            closing.remove();
            closeAll(timeout, Flush.NEVER);
            throw failure;
        }
    }
}
