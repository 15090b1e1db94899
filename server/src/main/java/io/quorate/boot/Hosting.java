package io.quorate.boot;

import io.quorate.adapter.grpc.Holdings;
import io.quorate.adapter.grpc.ServedGroup;
import io.quorate.adapter.grpc.dynamo.ServedRing;
import io.quorate.adapter.metrics.Census;
import io.quorate.adapter.metrics.GroupReading;
import io.quorate.adapter.metrics.RingReading;
import io.quorate.adapter.rocks.RocksFigures;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.Zones;
import io.quorate.core.swim.SwimStatus;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.node.Steward;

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
 * Hosts the replicas of all groups and rings on this node. A thread of its own stores each new directory, and then opens and
 * closes replicas until they match it. Any thread may call this.
 */
final class Hosting implements Steward.Host, Holdings {

    private static final Logger LOG = LoggerFactory.getLogger(Hosting.class);

    /** How long to wait after the disk has refused something, or for the work of an ended group. */
    private static final Duration AGAIN = Duration.ofSeconds(2);

    private final Supplier<Commons> node;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("hosting").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final Map<GroupId, Hosted> held = new ConcurrentSkipListMap<>();

    /** The replicas that are unregistered, but not closed yet. */
    private final Queue<Hosted> leaving = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isRetryPlanned = new AtomicBoolean();
    private final HistoryAlarm historyAlarm = new HistoryAlarm();

    private final NodeHealth health;

    /**
     * The groups that found no file descriptors at the start. They may have records in the journal, which
     * only a start reads, and must not begin anew without their votes.
     */
    private final Set<GroupId> unopened = new TreeSet<>();

    /** All groups that are closed for lack of descriptors. */
    private final Set<GroupId> withoutFiles = new ConcurrentSkipListSet<>();

    private volatile Roster wanted;
    private Roster stored;

    /**
     * @param node called only after the node has all its parts, some of which need this one
     */
    Hosting(Roster stored, Supplier<Commons> node) {
        this.stored = stored;
        this.wanted = stored;
        this.node = node;
        this.health = new NodeHealth(this, node);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Opens all replicas of the stored roster, before the journal's thread and the loop start. */
    void begin(HostedGroup first, GroupStorage.Log log) throws IOException, JournalDamaged {
        hold(GroupId.FIRST, first);
        boolean areDeleted = deleteEnded();
        for (Home home : stored.directory().homes()) {
            if (takesDescriptorsFor(home)) hold(home, log);
            else unopened.add(home.group());
        }
        if (!areDeleted) tryAgain();
        node.get().metrics().watchHistory(historyAlarm::isRaised);
        long period = HistoryAlarm.PERIOD.toNanos();
        var _ = thread.scheduleWithFixedDelay(this::checkHistory, 0, period, TimeUnit.NANOSECONDS);
    }

    private void checkHistory() {
        File disk = dataDir().toFile();
        if (disk.getTotalSpace() == 0) return;
        long bytes =
                held(HostedGroup.class)
                        .flatMap(group -> group.storeFigures().stream())
                        .mapToLong(RocksFigures::historyBytes)
                        .sum();
        historyAlarm.check(bytes, disk.getUsableSpace());
    }

    private Path dataDir() {
        return node.get().config().node().dataDir();
    }

    @Override
    public void follow(Directory directory, long epoch) {
        wanted = new Roster(directory, epoch);
        thread.execute(this::catchUp);
    }

    @Override
    public Map<NodeId, String> toldZones() {
        return node.get().peers().directory().zones();
    }

    private void catchUp() {
        try {
            Roster next = wanted;
            if (!next.equals(stored)) next.write(dataDir());
            stored = next;
            moveOutEnded();
            if (!closeLeaving(AGAIN) || !deleteEnded()) tryAgain();
            forgetEnded();
            openNew();
        } catch (IOException refused) {
            LOG.error("cannot store or close a group, and tries again: {}", refused.toString());
            tryAgain();
        } catch (JournalDamaged | RuntimeException | Error broken) {
            if (!thread.isShutdown()) node.get().fatal().accept(broken);
        }
    }

    private void tryAgain() {
        if (isRetryPlanned.getAndSet(true)) return;
        Runnable retry =
                () -> {
                    isRetryPlanned.set(false);
                    catchUp();
                };
        var _ = thread.schedule(retry, AGAIN.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void moveOutEnded() {
        for (GroupId group : List.copyOf(held.keySet())) {
            if (!stored.directory().hasEnded(group)) continue;
            Hosted ended = held.remove(group);
            leaving.add(ended);
            CompletableFuture.runAsync(ended::moveOut, node.get().loop()::run).join();
            node.get().journal().forget(group);
            LOG.info("group={} has ended", group.value());
        }
    }

    private boolean closeLeaving(Duration patience) throws IOException {
        while (!leaving.isEmpty() && leaving.element().close(patience)) leaving.remove();
        return leaving.isEmpty();
    }

    /** Returns whether that worked. Files that stay must not keep other groups from opening. */
    private boolean deleteEnded() throws IOException {
        boolean areAllGone = true;
        for (GroupId ended : stored.endedOnDisk(dataDir())) {
            try {
                Roster.delete(dataDir(), ended);
            } catch (IOException refused) {
                LOG.error("cannot delete ended group {}: {}", ended.value(), refused.toString());
                areAllGone = false;
            }
        }
        return areAllGone;
    }

    private void openNew() throws JournalDamaged {
        for (Home home : stored.directory().homes()) {
            if (held.containsKey(home.group()) || thread.isShutdown()) continue;
            if (unopened.contains(home.group())) continue;
            if (!takesDescriptorsFor(home)) {
                tryAgain();
                continue;
            }
            try {
                hold(home, GroupStorage.Log.NONE);
            } catch (IOException refused) {
                LOG.error(
                        "cannot open group {}, and tries again: {}",
                        home.group().value(),
                        refused.toString());
                tryAgain();
            }
        }
    }

    /** Moves descriptors from clients to one more store. Returns false if there are none. */
    private boolean takesDescriptorsFor(Home home) {
        Descriptors descriptors = node.get().budgets().descriptors();
        int stores = held.size() + leaving.size() + 1;
        if (stores <= descriptors.storesOpenedMax()) {
            divideDescriptors(stores);
            if (node.get().servers().connections() <= descriptors.clientConnections(stores))
                return true;
        }
        if (withoutFiles.add(home.group())) {
            LOG.error(
                    "cannot open group {} of keyspace {}, because this process may open only {}"
                            + " files: raise its limit (ulimit -n) and restart it",
                    home.group().value(),
                    home.keyspace().name(),
                    descriptors.all());
        }
        return false;
    }

    private void divideDescriptors(int stores) {
        Budgets budgets = node.get().budgets();
        node.get().servers().limitConnections(budgets.descriptors().clientConnections(stores));
        budgets.stores().limitOpenFiles(budgets.descriptors().storeFiles(stores));
    }

    /** Releases the resources of ended groups, also of those that were never opened. */
    private void forgetEnded() {
        for (GroupId group : List.copyOf(unopened)) {
            if (!stored.directory().hasEnded(group)) continue;
            unopened.remove(group);
            node.get().journal().forget(group);
        }
        withoutFiles.removeIf(stored.directory()::hasEnded);
        divideDescriptors(held.size() + leaving.size());
    }

    private void hold(Home home, GroupStorage.Log log) throws IOException, JournalDamaged {
        hold(home.group(), open(home, log));
        LOG.info("group={} keyspace={}", home.group().value(), home.keyspace().name());
    }

    private Hosted open(Home home, GroupStorage.Log log) throws IOException, JournalDamaged {
        Commons commons = node.get();
        StoreListener listener = Measuring.store(commons.metrics());
        return switch (home.route()) {
            case Route.OnRing _ -> HostedRing.open(commons, listener, home, stored.epoch(), log);
            case Route.InGroup route ->
                    new HostedGroup(
                            commons,
                            home.group(),
                            route.engine(),
                            GroupStorage.open(
                                    commons.config(),
                                    commons.budgets(),
                                    listener,
                                    home,
                                    route,
                                    stored.epoch(),
                                    log));
        };
    }

    private void hold(GroupId group, Hosted hosted) {
        node.get().loop().run(hosted::moveIn);
        held.put(group, hosted);
        withoutFiles.remove(group);
    }

    /** The groups and rings that stay closed, because this process may open too few files. */
    Set<GroupId> withoutFiles() {
        return Collections.unmodifiableSet(withoutFiles);
    }

    @Override
    public Directory directory() {
        return node.get().steward().directory();
    }

    @Override
    public Zones zones() {
        return node.get().steward().zones();
    }

    @Override
    public List<ServedGroup> groups() {
        return held(HostedGroup.class).map(HostedGroup::served).toList();
    }

    @Override
    public List<ServedRing> rings() {
        return held(HostedRing.class).map(HostedRing::served).toList();
    }

    /** Reads the statistics of all replicas whose keyspaces exist. On the loop. */
    Census census(SwimStatus liveness) {
        var groups = new ArrayList<GroupReading>();
        var rings = new ArrayList<RingReading>();
        if (held.get(GroupId.FIRST) instanceof HostedGroup first) groups.add(first.reading(""));
        for (Home home : wanted.directory().homes()) {
            String keyspace = home.keyspace().name();
            Hosted hosted = held.get(home.group());
            if (hosted instanceof HostedGroup group) groups.add(group.reading(keyspace));
            if (hosted instanceof HostedRing ring) rings.add(ring.reading());
        }
        return new Census(groups, rings, liveness);
    }

    NodeHealth health() {
        return health;
    }

    @Override
    public List<String> problems() {
        return health.problems();
    }

    /** The replica of a group or ring, if this node holds it. */
    Optional<Hosted> find(GroupId group) {
        return Optional.ofNullable(held.get(group));
    }

    /** Where a keyspace lives, unless that is group 1. */
    Optional<Home> homeOf(String keyspace) {
        return wanted.directory().named(keyspace);
    }

    /** The replicas of one kind, ascending by group. */
    <T extends Hosted> Stream<T> held(Class<T> kind) {
        return held.values().stream().filter(kind::isInstance).map(kind::cast);
    }

    @Override
    public boolean canWrite() {
        return node.get().loop().residents().canWrite();
    }

    @Override
    public boolean haveFollowed(Members cluster) {
        return directory().homes().stream().map(Home::group).allMatch(held::containsKey)
                && held.values().stream().allMatch(hosted -> hosted.hasFollowed(cluster));
    }

    boolean isStoppedByQuota() {
        return held.values().stream().anyMatch(Hosted::isStoppedByQuota);
    }

    /**
     * Follows no more directories, and transfers all leaderships, so that no group has a pause.
     */
    void handOver(Duration patience) {
        thread.close();
        var all =
                held(HostedGroup.class)
                        .map(HostedGroup::handOver)
                        .toArray(CompletableFuture<?>[]::new);
        boolean isInTime =
                CompletableFuture.allOf(all)
                        .thenApply(_ -> true)
                        .completeOnTimeout(false, patience.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
        if (!isInTime) LOG.warn("did not hand over the leadership in time");
    }

    /** Begins no more work on the disk. */
    void stopWork() {
        held.values().forEach(Hosted::stopWork);
    }

    /**
     * Closes all stores, when the loop has ended.
     *
     * @return false if work on one of them takes longer than the timeout
     */
    boolean close(Duration patience) throws IOException {
        leaving.addAll(held.values());
        return closeLeaving(patience);
    }
}
