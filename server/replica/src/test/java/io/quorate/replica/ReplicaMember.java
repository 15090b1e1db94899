package io.quorate.replica;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.core.store.Store;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.replica.snapshot.SnapshotEvent;
import io.quorate.replica.snapshot.SnapshotResult;
import io.quorate.replica.storage.ManualTaskRunner;
import io.quorate.replica.storage.MemoryStates;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateKind;
import io.quorate.replica.storage.StateWorker;
import io.quorate.replica.storage.StoreFactory;
import io.quorate.replica.watch.ManualWatchPorts;
import io.quorate.replica.watch.WatchHub;
import io.quorate.replica.watch.WatchLimits;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One replica with its disk, which outlives it. */
final class ReplicaMember implements JournalPort, ReplicaObserver {

    private static final JournalLimits JOURNAL = new JournalLimits(256 << 10, 16 << 10);

    private final NodeId id;
    private final GroupId group;
    private final ReplicaLimits limits;
    private final Function<RecoveredState, Engine> engines;
    private final Members first;
    private final Outbox outbox;
    private final MemoryDisk disk = new MemoryDisk(1);
    private final MemoryStates states = new MemoryStates(1);
    private Optional<Store> another = Optional.empty();

    private final ArrayDeque<ReplicaInput> mailbox = new ArrayDeque<>();
    private final List<Effect.Persist> persists = new ArrayList<>();
    private NodeQuotas quotas;
    private Journal journal;
    private KeyValueMachine state;
    private Replica replica;
    private WatchHub watches;

    /** The replica that has had its first tick. */
    private Replica ticked;

    private int ticks;
    private int verdicts;
    private boolean isUp;
    private boolean isDiskHung;
    private boolean isQuarantined;
    private boolean hasBeenReplaced;
    private StateDirectories directories;
    private ManualTaskRunner steps;
    private boolean areInstallsHeld;
    private final List<SnapshotEvent> snapshotEvents = new ArrayList<>();
    private long releasedIndex;

    ReplicaMember(
            NodeId id,
            GroupId group,
            ReplicaLimits limits,
            Function<RecoveredState, Engine> engines,
            Members first,
            Outbox outbox) {
        this.id = id;
        this.group = group;
        this.limits = limits;
        this.engines = engines;
        this.first = first;
        this.outbox = outbox;
        start();
    }

    void start() {
        isQuarantined = false;
        try {
            journal = Journal.open(disk, JOURNAL);
            directories = StateDirectories.open(states, stores(), StateKind.KEY_VALUE);
            steps = new ManualTaskRunner();
            var work = new StateWorker(directories, steps, this::deliver);
            state = new KeyValueMachine(directories.live());
            RecoveredState recovered =
                    journal.recovered(group, state.applied())
                            .withMembers(state.members().orElse(first));
            quotas = NodeQuotas.of(limits, 256);
            watches =
                    new WatchHub(
                            state,
                            new ManualWatchPorts(),
                            WatchLimits.defaults(),
                            Idle.watchShares(WatchLimits.defaults()));
            var ports = new ReplicaPorts(this, outbox, work, work, this, watches);
            Engine engine = engines.apply(recovered);
            replica = new Replica(id, group, engine, state, ports, limits, quotas);
            isUp = true;
        } catch (IOException | JournalCorruptException | JournalVersionException e) {
            throw new AssertionError(id + " does not start", e);
        }
    }

    /** The shares of another group on this node. */
    NodeQuotas neighbour() {
        return quotas.another();
    }

    WatchHub watches() {
        return watches;
    }

    /** Restarts on another store, which must be empty. The member must not crash afterwards. */
    void startOn(Store another) {
        crash();
        this.another = Optional.of(another);
        start();
    }

    private StoreFactory stores() {
        if (another.isEmpty()) return states;
        return new StoreFactory() {
            @Override
            public Store open(String directory) {
                return another.get();
            }

            @Override
            public Store openReadOnly(String directory) throws IOException {
                return states.openReadOnly(directory);
            }

            @Override
            public boolean checkpoint(Store store, String directory) throws IOException {
                return states.checkpoint(store, directory);
            }

            @Override
            public boolean isImmutable(String file) {
                return states.isImmutable(file);
            }

            @Override
            public Optional<String> whyCorrupt(Store store) {
                return Optional.empty();
            }
        };
    }

    /** A power cut: everything that was not fsynced or flushed is lost. */
    void crash() {
        isUp = false;
        mailbox.clear();
        persists.clear();
        disk.losePower(MemoryDisk.Surviving.NOTHING);
        states.losePower(MemoryDisk.Surviving.NOTHING);
    }

    /** The process ends, and what it wrote is still in the page cache. */
    void killProcess() {
        isUp = false;
        mailbox.clear();
        persists.clear();
        disk.losePower(MemoryDisk.Surviving.EVERYTHING);
        states.losePower(MemoryDisk.Surviving.EVERYTHING);
    }

    /** Corrupts a byte in the middle of the data in its journal's first segment. */
    void corruptRecord() {
        try {
            String segment = disk.list().getFirst().name();
            byte[] bytes = disk.rawBytes(segment);
            int end = bytes.length;
            while (bytes[end - 1] == 0) end--;
            disk.corrupt(segment, end / 2, new byte[] {(byte) (bytes[end / 2] ^ 0x55)});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void step(long nowNanos) {
        if (!isUp) return;
        if (!isDiskHung) sync();
        steps.run();
        if (ticked != replica || nowNanos - replica.wakeNanos() >= 0) {
            mailbox.add(new ReplicaInput.Tick());
            ticks++;
        }
        ticked = replica;
        if (!mailbox.isEmpty()) replica.turn(nowNanos, mailbox);
    }

    void setTimeoutSlack(long nowNanos, long slackNanos) {
        replica.wasPaused();
        replica.setTimeoutSlack(nowNanos, slackNanos);
    }

    void follow(SiteStatus site) {
        replica.follow(site);
    }

    int ticks() {
        return ticks;
    }

    /** How often it has reported a verdict on the members' states. */
    int verdicts() {
        return verdicts;
    }

    /** Everything that waits goes to the disk as one batch. */
    private void sync() {
        if (persists.isEmpty()) return;
        List<GroupAppend> appends = new ArrayList<>();
        for (Effect.Persist persist : persists) {
            appends.add(new GroupAppend(group, persist.records()));
        }
        long ticket = persists.getLast().ticket();
        persists.clear();
        try {
            journal.write(appends);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        mailbox.add(new ReplicaInput.Persisted(ticket));
    }

    /** Refuses a request as if the limit of requests in flight were reached. */
    void refuse(ReplicaInput.Request request) {
        replica.refuse(request);
    }

    void post(ReplicaInput input) {
        if (isUp) mailbox.add(input);
    }

    Optional<String> get(String key) {
        return state.get(Keyspaces.DEFAULT, Bytes.utf8(key))
                .map(Version::value)
                .map(value -> new String(value.toArray(), StandardCharsets.UTF_8));
    }

    void hangDisk(boolean isStuck) {
        isDiskHung = isStuck;
    }

    void flushStore() {
        ((MemoryStore) directories.live()).flush();
    }

    void stallStore(boolean isStalled) {
        ((MemoryStore) directories.live()).stall(isStalled);
    }

    private void deliver(ReplicaInput input) {
        mailbox.add(input);
        boolean isComplete =
                input instanceof ReplicaInput.FromSnapshotStore(SnapshotResult response)
                        && response instanceof SnapshotResult.Finished;
        if (isComplete && areInstallsHeld) steps.pause();
    }

    /** Pauses the disk work as soon as a received snapshot is complete. */
    void holdInstalls() {
        areInstallsHeld = true;
    }

    boolean isInstallHeld() {
        return steps.isPaused();
    }

    /** Pauses the disk work now, such as the taking of a snapshot. */
    void holdStateWork() {
        steps.pause();
    }

    void releaseStateWork() {
        areInstallsHeld = false;
        steps.resume();
    }

    NodeId id() {
        return id;
    }

    boolean isUp() {
        return isUp;
    }

    ReplicaStatus status() {
        return replica.status();
    }

    long journalFirstIndex() {
        return journal.firstIndex(group);
    }

    long releasedIndex() {
        return releasedIndex;
    }

    long durablyAppliedIndex() {
        return state.durableApplied().index();
    }

    @Override
    public void submit(Request request) {
        switch (request) {
            case Request.Persist(GroupId _, Effect.Persist persist) -> persist(persist);
            case Request.Fetch(GroupId _, Effect.FetchEntries fetch) -> fetch(fetch);
            case Request.Release(GroupId _, long index) -> release(index);
            case Request.RemoveGroup _ -> throw new AssertionError("a replica removes no group");
        }
    }

    private void persist(Effect.Persist persist) {
        persists.add(persist);
    }

    private void fetch(Effect.FetchEntries fetch) {
        try {
            mailbox.add(
                    new ReplicaInput.Fetched(
                            fetch.ticket(),
                            journal.read(group, fetch.from(), fetch.to(), fetch.bytesMax())));
        } catch (IOException | JournalCorruptException e) {
            throw new AssertionError(e);
        }
    }

    private void release(long index) {
        releasedIndex = index;
        try {
            journal.release(group, index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void snapshot(SnapshotEvent event) {
        snapshotEvents.add(event);
    }

    /** Its snapshot events, in order. */
    List<SnapshotEvent> snapshotEvents() {
        return snapshotEvents;
    }

    @Override
    public void digest(DigestEvent event) {
        switch (event) {
            case DigestEvent.Quarantined _, DigestEvent.Damaged _ -> isQuarantined = true;
            case DigestEvent.Cleared _ -> isQuarantined = false;
            case DigestEvent.Replaced _ -> {
                isQuarantined = false;
                hasBeenReplaced = true;
            }
            case DigestEvent.Compared _ -> verdicts++;
            case DigestEvent.Scrubbed _ -> {}
        }
    }

    boolean isDivided() {
        return replica.isDiverged();
    }

    Accounts accounts() {
        return state.accounts();
    }

    int clusterVersion() {
        return state.clusterVersion();
    }

    /** Whether it knows that its state is corrupt. */
    boolean isQuarantined() {
        return isQuarantined;
    }

    /** Whether such a state was replaced. */
    boolean hasBeenReplaced() {
        return hasBeenReplaced;
    }

    /** The store that is in use. */
    MemoryStore liveStore() {
        return (MemoryStore) directories.live();
    }

    MemoryStates states() {
        return states;
    }

    MemoryDisk disk() {
        return disk;
    }

    @Override
    public void event(Event event) {}

    @Override
    public void applied(int entries, long appliedIndex) {}

    @Override
    public void storeStalled() {}

    @Override
    public void failed(Failure failure, int requests) {}
}
