package io.quorate.boot;

import io.quorate.adapter.grpc.LocalGroups;
import io.quorate.adapter.grpc.ServedGroup;
import io.quorate.adapter.grpc.dynamo.ServedRing;
import io.quorate.adapter.metrics.GroupSample;
import io.quorate.adapter.metrics.NodeStats;
import io.quorate.adapter.metrics.RingSample;
import io.quorate.adapter.rocks.RocksStats;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.boot.storage.FileDescriptorBudget;
import io.quorate.boot.storage.GroupStorage;
import io.quorate.boot.storage.ResourceBudgets;
import io.quorate.boot.storage.RosterFile;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.node.GroupReconciler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Hosts the replicas of all groups and rings on this node. A thread of its own stores each new
 * directory, and then opens and closes replicas until they match it. Any thread may call this.
 */
final class GroupHost implements GroupReconciler.Host, LocalGroups {

    private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);

    /** How long to wait after the disk has refused something, or for the work of an ended group. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final Supplier<NodeContext> node;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("hosting").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final Map<GroupId, HostedReplica> replicas = new ConcurrentSkipListMap<>();

    /** The replicas that are unregistered, but not closed yet. */
    private final Queue<HostedReplica> closing = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final HistoryAlarm historyAlarm = new HistoryAlarm();

    private final NodeHealth health;

    /**
     * The groups that found no file descriptors at the start. They may have records in the journal,
     * which only a start reads, and must not begin anew without their votes.
     */
    private final Set<GroupId> unopened = new TreeSet<>();

    /** All groups that are closed for lack of descriptors. */
    private final Set<GroupId> withoutDescriptors = new ConcurrentSkipListSet<>();

    private volatile RosterFile wanted;
    private RosterFile stored;

    /**
     * @param node called only after the node has all its parts, some of which need this one
     */
    GroupHost(RosterFile stored, Supplier<NodeContext> node) {
        this.stored = stored;
        this.wanted = stored;
        this.node = node;
        this.health = new NodeHealth(this, node);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Opens all replicas of the stored roster, before the journal's thread and the loop start. */
    void start(HostedGroup first, GroupStorage.LogSource log)
            throws IOException, JournalCorruptException {
        host(GroupId.FIRST, first);
        boolean areDeleted = deleteEnded();
        for (KeyspaceLocation location : stored.directory().locations()) {
            if (reserveDescriptors(location)) host(location, log);
            else unopened.add(location.group());
        }
        if (!areDeleted) scheduleRetry();
        node.get().metrics().watchHistory(historyAlarm::isRaised);
        long period = HistoryAlarm.PERIOD.toNanos();
        var _ = thread.scheduleWithFixedDelay(this::checkHistory, 0, period, TimeUnit.NANOSECONDS);
    }

    private void checkHistory() {
        File disk = dataDir().toFile();
        if (disk.getTotalSpace() == 0) return;
        long bytes =
                replicas(HostedGroup.class)
                        .flatMap(group -> group.storeStats().stream())
                        .mapToLong(RocksStats::historyBytes)
                        .sum();
        historyAlarm.check(bytes, disk.getUsableSpace());
    }

    private Path dataDir() {
        return node.get().config().node().dataDir();
    }

    @Override
    public void follow(Directory directory, long epoch) {
        wanted = new RosterFile(directory, epoch);
        thread.execute(this::reconcile);
    }

    @Override
    public Map<NodeId, String> announcedZones() {
        return node.get().peers().directory().zones();
    }

    private void reconcile() {
        try {
            RosterFile next = wanted;
            if (!next.equals(stored)) next.write(dataDir());
            stored = next;
            unregisterEnded();
            if (!closeUnregistered(RETRY_DELAY) || !deleteEnded()) scheduleRetry();
            purgeEnded();
            openNew();
        } catch (IOException refused) {
            LOG.error("cannot store or close a group, and tries again: {}", refused.toString());
            scheduleRetry();
        } catch (JournalCorruptException | RuntimeException | Error failure) {
            if (!thread.isShutdown()) node.get().fatal().accept(failure);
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

    private void unregisterEnded() {
        for (GroupId group : List.copyOf(replicas.keySet())) {
            if (!stored.directory().hasEnded(group)) continue;
            HostedReplica ended = replicas.remove(group);
            closing.add(ended);
            CompletableFuture.runAsync(ended::unregister, node.get().loop()::run).join();
            node.get().journal().removeGroup(group);
            LOG.info("group={} has ended", group.value());
        }
    }

    private boolean closeUnregistered(Duration timeout) throws IOException {
        while (!closing.isEmpty() && closing.element().close(timeout)) closing.remove();
        return closing.isEmpty();
    }

    /** Returns whether that worked. Files that stay must not keep other groups from opening. */
    private boolean deleteEnded() throws IOException {
        boolean areAllGone = true;
        for (GroupId ended : stored.endedOnDisk(dataDir())) {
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
        for (KeyspaceLocation location : stored.directory().locations()) {
            if (replicas.containsKey(location.group()) || thread.isShutdown()) continue;
            if (unopened.contains(location.group())) continue;
            if (!reserveDescriptors(location)) {
                scheduleRetry();
                continue;
            }
            try {
                host(location, GroupStorage.LogSource.NONE);
            } catch (IOException refused) {
                LOG.error(
                        "cannot open group {}, and tries again: {}",
                        location.group().value(),
                        refused.toString());
                scheduleRetry();
            }
        }
    }

    /** Moves descriptors from clients to one more store. Returns false if there are none. */
    private boolean reserveDescriptors(KeyspaceLocation location) {
        FileDescriptorBudget descriptors = node.get().budgets().descriptors();
        int stores = replicas.size() + closing.size() + 1;
        if (stores <= descriptors.storesOpenedMax()) {
            divideDescriptors(stores);
            if (node.get().servers().connections() <= descriptors.clientConnections(stores))
                return true;
        }
        if (withoutDescriptors.add(location.group())) {
            LOG.error(
                    "cannot open group {} of keyspace {}, because this process may open only {}"
                            + " files: raise its limit (ulimit -n) and restart it",
                    location.group().value(),
                    location.keyspace().name(),
                    descriptors.limit());
        }
        return false;
    }

    private void divideDescriptors(int stores) {
        ResourceBudgets budgets = node.get().budgets();
        node.get().servers().limitConnections(budgets.descriptors().clientConnections(stores));
        budgets.stores().limitOpenFiles(budgets.descriptors().storeFiles(stores));
    }

    /** Releases the resources of ended groups, also of those that were never opened. */
    private void purgeEnded() {
        for (GroupId group : List.copyOf(unopened)) {
            if (!stored.directory().hasEnded(group)) continue;
            unopened.remove(group);
            node.get().journal().removeGroup(group);
        }
        withoutDescriptors.removeIf(stored.directory()::hasEnded);
        divideDescriptors(replicas.size() + closing.size());
    }

    private void host(KeyspaceLocation location, GroupStorage.LogSource log)
            throws IOException, JournalCorruptException {
        host(location.group(), open(location, log));
        LOG.info("group={} keyspace={}", location.group().value(), location.keyspace().name());
    }

    private HostedReplica open(KeyspaceLocation location, GroupStorage.LogSource log)
            throws IOException, JournalCorruptException {
        NodeContext context = node.get();
        StoreListener listener = MetricsWiring.store(context.metrics());
        return switch (location.route()) {
            case Route.OnRing _ ->
                    HostedRing.open(context, listener, location, stored.epoch(), log);
            case Route.InGroup route ->
                    new HostedGroup(
                            context,
                            location.group(),
                            route.engine(),
                            GroupStorage.open(
                                    context.config(),
                                    context.budgets(),
                                    listener,
                                    location,
                                    route,
                                    stored.epoch(),
                                    log));
        };
    }

    private void host(GroupId group, HostedReplica replica) {
        node.get().loop().run(replica::register);
        replicas.put(group, replica);
        withoutDescriptors.remove(group);
    }

    /** The groups and rings that stay closed, because this process may open too few files. */
    Set<GroupId> withoutDescriptors() {
        return Collections.unmodifiableSet(withoutDescriptors);
    }

    @Override
    public Directory directory() {
        return node.get().reconciler().directory();
    }

    @Override
    public Zones zones() {
        return node.get().reconciler().zones();
    }

    @Override
    public List<ServedGroup> groups() {
        return replicas(HostedGroup.class).map(HostedGroup::served).toList();
    }

    @Override
    public List<ServedRing> rings() {
        return replicas(HostedRing.class).map(HostedRing::served).toList();
    }

    /** Reads the statistics of all replicas whose keyspaces exist. On the loop. */
    NodeStats nodeStats(SwimStatus liveness) {
        var groups = new ArrayList<GroupSample>();
        var rings = new ArrayList<RingSample>();
        if (replicas.get(GroupId.FIRST) instanceof HostedGroup first) groups.add(first.stats(""));
        for (KeyspaceLocation location : wanted.directory().locations()) {
            String keyspace = location.keyspace().name();
            HostedReplica replica = replicas.get(location.group());
            if (replica instanceof HostedGroup group) groups.add(group.stats(keyspace));
            if (replica instanceof HostedRing ring) rings.add(ring.stats());
        }
        return new NodeStats(groups, rings, liveness);
    }

    NodeHealth health() {
        return health;
    }

    @Override
    public List<String> problems() {
        return health.problems();
    }

    /** The replica of a group or ring, if this node holds it. */
    Optional<HostedReplica> find(GroupId group) {
        return Optional.ofNullable(replicas.get(group));
    }

    /** Where a keyspace lives, unless that is group 1. */
    Optional<KeyspaceLocation> locationOf(String keyspace) {
        return wanted.directory().named(keyspace);
    }

    /** The replicas of one kind, ascending by group. */
    <T extends HostedReplica> Stream<T> replicas(Class<T> kind) {
        return replicas.values().stream().filter(kind::isInstance).map(kind::cast);
    }

    @Override
    public boolean canWrite() {
        return node.get().loop().scheduler().canWrite();
    }

    @Override
    public boolean haveSyncedMembers(Members cluster) {
        return directory().locations().stream()
                        .map(KeyspaceLocation::group)
                        .allMatch(replicas::containsKey)
                && replicas.values().stream()
                        .allMatch(replica -> replica.hasSyncedMembers(cluster));
    }

    boolean isStoppedByQuota() {
        return replicas.values().stream().anyMatch(HostedReplica::isStoppedByQuota);
    }

    /** Follows no more directories, and transfers all leaderships, so that no group has a pause. */
    void transferLeaderships(Duration timeout) {
        thread.close();
        var all =
                replicas(HostedGroup.class)
                        .map(HostedGroup::transferLeadership)
                        .toArray(CompletableFuture<?>[]::new);
        boolean isInTime =
                CompletableFuture.allOf(all)
                        .thenApply(_ -> true)
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
        if (!isInTime) LOG.warn("did not hand over the leadership in time");
    }

    /** Begins no more work on the disk. */
    void stopWork() {
        replicas.values().forEach(HostedReplica::stopWork);
    }

    /**
     * Closes all stores, when the loop has ended.
     *
     * @return false if work on one of them takes longer than the timeout
     */
    boolean close(Duration timeout) throws IOException {
        closing.addAll(replicas.values());
        return closeUnregistered(timeout);
    }
}
