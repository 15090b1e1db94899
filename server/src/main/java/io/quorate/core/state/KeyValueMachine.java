package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rules;
import io.quorate.core.command.Version;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The replicated key-value state machine. It applies committed entries in log order, and serves reads from
 * the result. Only one thread may use it, but a {@link KeyValueView} may be read on another.
 *
 * <p>The revision counts the entries that changed something a client can see. No-ops and commands
 * without effect do not count, so it is the same on every replica and under every engine.
 *
 * <p>Each batch also writes the index that it has applied. So after a crash that lost the last
 * batches, the store shows which entries to apply again.
 */
public final class KeyValueMachine {

    private static final Outcome NOTHING = new Outcome.Nothing();

    private Store store;
    private LatestCache cache;
    private StoreBatch batch;

    private final EmptyStretches empty = new EmptyStretches(Family.LATEST);
    private final KeptEvents events = new KeptEvents();
    private LogId applied;
    private long epoch;
    private long idBase;
    private Pending pending;
    private ClientTable clients;
    private LeaseTable leases;
    private KeyspaceTable keyspaces;
    private DirectoryTable directory;
    private Execution execution;
    private AgreedTime time;
    private AgreedMembers members;
    private HistoryFloor history;
    private RevisionJumps jumps;
    private LiveDigest digest;
    private LastComparison comparison;
    private AgreedVersion version;

    /** All tables, in the order in which they write: the digest counts the rows of the others. */
    private List<StateTable> tables = List.of();

    /** Creates a machine that continues from the store's state, with a cache of 256 KiB. */
    public KeyValueMachine(Store store) {
        this(store, 256 << 10);
    }

    /** The same, with a limit on the cache of latest versions, in bytes. */
    public KeyValueMachine(Store store, int cacheBytes) {
        this(store, new LatestCache(cacheBytes));
    }

    /** The same, with a cache that shares the memory of another. */
    public KeyValueMachine(Store store, LatestCache shared) {
        this.cache = shared;
        moveTo(store);
    }

    /** Switches to another store, which a snapshot brought, and clears the cache. */
    public void moveTo(Store another) {
        this.store = another;
        this.cache = cache.another();
        this.batch = another.batch();
        empty.clear();
        Rows.Applied found =
                meta(Rows.APPLIED_KEY).map(Rows.Applied::decode).orElse(Rows.Applied.NOTHING);
        this.applied = found.id();
        this.pending = new Pending(store, cache, empty, found.revision());
        this.history = new HistoryFloor(store);
        this.jumps = RevisionJumps.of(store);
        events.clear();
        this.epoch = meta(Rows.EPOCH_KEY).map(Rows::epoch).orElse(0L);
        this.idBase = Founding.idBase(store);
        this.digest = new LiveDigest(store);
        this.time = new AgreedTime(store, digest);
        this.members = new AgreedMembers(store, digest);
        this.comparison = new LastComparison(store);
        this.version = new AgreedVersion(store, digest);
        this.clients = new ClientTable(store, digest, pending.work());
        this.leases = new LeaseTable(store, digest, pending.work(), cache);
        this.keyspaces = new KeyspaceTable(store, digest);
        this.directory = new DirectoryTable(store, digest, keyspaces);
        this.tables =
                List.of(
                        pending,
                        time,
                        members,
                        clients,
                        leases,
                        history,
                        keyspaces,
                        directory,
                        comparison,
                        version,
                        digest);
        var follows = new Consequences(digest, leases, keyspaces, events);
        var draft = new Draft(pending, follows, empty);
        this.execution = new Execution(store::view, draft, leases, keyspaces);
        keyspaces.nextDeleted().ifPresent(execution::passRemovedRows);
    }

    /** The last entry applied. */
    public LogId applied() {
        return applied;
    }

    /**
     * The group's members as of {@link #applied()}. Empty if no entry ever changed them, so that
     * the group still has its first members. They are stored as a row, so snapshots contain them.
     */
    public Optional<Members> members() {
        return members.committed();
    }

    /**
     * Turns the state into that of a new cluster with the next epoch. See {@link NewEpoch}.
     *
     * @param clusterId the new cluster's id
     * @return false if the store cannot take that now; the epoch has then not begun
     */
    public boolean beginEpoch(long clusterId) {
        boolean isBegun = new NewEpoch(store, clusterId).begin();
        moveTo(store);
        return isBegun;
    }

    private Optional<Bytes> meta(Bytes key) {
        return store.get(Family.META, key);
    }

    /**
     * The digest of the live state. It is equal on all replicas that have applied the same entries.
     */
    public Digest digest() {
        return digest.digest();
    }

    /**
     * The members' latest reports on their states, from the last entry that carries such reports.
     */
    public DigestReports digestReports() {
        return comparison.reports();
    }

    /** The verdict that follows from the latest and the earlier reports. */
    public DigestVerdict digestVerdict() {
        return comparison.verdict();
    }

    /** The member whose state the operator keeps in the current divergence, if there is one. */
    public Optional<NodeId> keptState() {
        return comparison.kept();
    }

    /** Whether the last applied entry compared digests. */
    public boolean isJustCompared() {
        return comparison.at() == applied.index();
    }

    /**
     * How often the state was restored for a new cluster. The same revision in another epoch means
     * other changes. The epoch is stored as a row, so snapshots contain it.
     */
    public long epoch() {
        return epoch;
    }

    /**
     * The time of the log in nanoseconds, which leaders advance with {@link Command.Clock}. It only
     * grows, and stands still while there is no leader.
     */
    public long time() {
        return time.committed();
    }

    /** The cluster version, as of the last applied entry. */
    public int clusterVersion() {
        return version.version();
    }

    /** Whether this is the state of group 1. */
    public boolean isOfFirstGroup() {
        return idBase == 0;
    }

    /** The leases that have not ended, ascending. */
    public List<Long> leases() {
        return leases.all();
    }

    /** The number of leases and registered clients. */
    public int leasesAndClients() {
        return leases.committedCount() + clients.committedCount();
    }

    /** The keyspaces after the last applied entry. */
    public KeyspaceTable keyspaces() {
        return keyspaces;
    }

    /** The directory after the last applied entry. Only group 1 has locations in it. */
    public Directory directory() {
        return directory.committed();
    }

    /** The time of the log at which the next lease or client expires, or rows of a deleted keyspace are due to be removed; empty if nothing is due. */
    public OptionalLong nextDeadline() {
        if (keyspaces.hasDeleted()) return OptionalLong.of(0);
        return Deadlines.earlier(clients.nextDeadline(), leases.nextDeadline());
    }

    /** The revision after the last applied entry. */
    public long revision() {
        return pending.committedRevision();
    }

    /**
     * The last entry whose effect would survive a crash now, read back from the store. May read the
     * disk.
     */
    public LogId durableApplied() {
        return durableApplied(store);
    }

    /** Reads the same from a store. Any thread may call it. */
    public static LogId durableApplied(Store store) {
        return store.durable(Family.META, Rows.APPLIED_KEY)
                .map(row -> Rows.Applied.decode(row).id())
                .orElse(LogId.NONE);
    }

    /**
     * Applies the next entries in one batch: all of them, or only the first ones if these are
     * enough work for a batch.
     *
     * @param entries the first follows {@link #applied()}, and each other one follows the one
     *     before; about {@link Limits#APPLY_BYTES_MAX} at most
     * @return one outcome for each applied entry, at least one; empty if the store cannot take them
     *     now. Nothing has then changed, and the caller has to apply them again later
     */
    public Optional<List<Outcome>> apply(List<Entry> entries) {
        if (entries.isEmpty()) return Optional.of(List.of());
        events.clear();
        if (store.isThrottled()) return Optional.empty();
        tables.forEach(StateTable::begin);
        List<Outcome> outcomes = new ArrayList<>(entries.size());
        long index = applied.index();
        for (Entry entry : entries) {
            if (pending.work().isFull()) break;
            index++;
            InvariantViolation.require(
                    entry.index() == index,
                    "entry %d comes to be applied where %d is next",
                    entry.index(),
                    index);
            outcomes.add(outcome(entry));
        }
        LogId last = entries.get(outcomes.size() - 1).id();
        for (StateTable table : tables) table.write(batch);
        batch.put(
                Family.META, Rows.APPLIED_KEY, new Rows.Applied(last, pending.revision()).encode());
        execution.batchEnds();
        if (!store.writeAndClear(batch)) {
            events.clear();
            tables.forEach(StateTable::begin);
            return Optional.empty();
        }
        tables.forEach(StateTable::commit);
        applied = last;
        return Optional.of(outcomes);
    }

    /** About how many bytes of rows the entries of the last {@link #apply} have touched. */
    public long lastWork() {
        return pending.work().bytes();
    }

    private Outcome outcome(Entry entry) {
        return switch (entry.kind()) {
            case NO_OP -> NOTHING;
            case MEMBERSHIP -> members.change(entry.payload());
            case COMMAND -> {
                Rules rules = CommandCodec.rules(entry.payload());
                yield outcome(entry.index(), CommandCodec.decode(entry.payload()), rules);
            }
        };
    }

    private Outcome outcome(long index, Command command, Rules rules) {
        return switch (command) {
            case Command.Write write -> execution.execute(write, index, time.now(), rules, batch);
            case Command.Once once -> once(once, index, rules);
            case Command.RegisterClient register ->
                    clients.register(register, idBase + index, time.now());
            case Command.KeepClient keep -> clients.keep(keep.client(), time.now());
            case Command.ForgetClient forget -> clients.forget(forget.client());
            case Command.GrantLease grant -> leases.grant(grant, idBase + index, time.now(), rules);
            case Command.KeepLease keep -> leases.keep(keep.lease(), time.now());
            case Command.LookAtLease look -> leases.look(look.lease(), time.now());
            case Command.RevokeLease revoke ->
                    leases.isLive(revoke.lease())
                            ? execution.end(revoke.lease(), rules, batch)
                            : LeaseTable.unknown(revoke.lease());
            case Command.Compact compact -> history.compact(compact, pending.revision());
            case Command.CompactOlder older ->
                    history.compact(older, time.now(), pending.revision());
            case Command.RaiseVersion raise -> version.raise(raise);
            case Command.KeepState keep -> comparison.keep(keep, batch);
            case Command.CompareDigests compare -> comparison.compare(compare, index, batch);
            case Command.CreateKeyspace create -> keyspaces.create(create, pending::advance);
            case Command.AlterKeyspace alter -> keyspaces.alter(alter, pending::advance);
            case Command.CreateHome create -> directory.create(create, pending::advance);
            case Command.ChangeRing change -> directory.change(change, members.now());
            case Command.SetZones set -> directory.set(set);
            case Command.DeleteKeyspace delete -> directory.delete(delete, pending::advance);
            case Command.Clock clock -> timeGoesOn(clock.nanos(), Rules.OF_VERSION_1);
            case Command.EndDue due -> timeGoesOn(due.nanos(), Rules.OF_VERSION_2);
        };
    }

    /** Advances the time. If more is due than one entry may end, the leader writes another one. */
    private Outcome timeGoesOn(long nanos, Rules rules) {
        time.advanceTo(nanos);
        clients.expire(time.now(), rules);
        execution.endDue(time.now(), rules, batch);
        keyspaces.nextDeleted().ifPresent(keyspace -> execution.removeRows(keyspace, rules));
        return NOTHING;
    }

    private Outcome once(Command.Once once, long index, Rules rules) {
        return switch (clients.judge(once, time.now())) {
            case ClientTable.Verdict.Answer(Outcome outcome) -> outcome;
            case ClientTable.Verdict.Do _ -> {
                Command.Write write = CommandCodec.decodeWrite(once.change());
                Outcome outcome = execution.execute(write, index, time.now(), rules, batch);
                clients.did(once, outcome);
                yield outcome;
            }
        };
    }

    /** Like {@link KeyValueView#compactedRevision}, for the current state. */
    public long compactedRevision() {
        return history.revision();
    }

    /** The revisions that the state's history has skipped. */
    public RevisionJumps jumps() {
        return jumps;
    }

    /** Says for which revisions the state knows an age. */
    public HistoryMarks historyMarks() {
        return history.marks(revision());
    }

    /**
     * Purges history rows that no request can reach any more.
     *
     * @return false if the store cannot take that now; nothing has then changed
     */
    public boolean forget(Forgotten rows) {
        rows.remove(batch);
        return store.writeAndClear(batch);
    }

    /** The changes of the last {@link #apply}, if buffering is enabled. */
    public KeptEvents events() {
        return events;
    }

    /** The live version of a key. */
    public Optional<Version> get(int keyspace, Bytes key) {
        Bytes row = Rows.latest(keyspace, key);
        Optional<Bytes> cached = cache.get(row);
        if (cached.isPresent()) {
            return Optional.of(VersionRow.decode(Bytes.wrap(cached.get().toArray())));
        }
        Optional<Bytes> stored = store.get(Family.LATEST, row);
        stored.ifPresent(found -> cache.put(row, found, Bytes.EMPTY));
        return stored.map(VersionRow::decode);
    }

    /** How many bytes the state takes on the disk, roughly. */
    public long storeBytes() {
        return store.bytes();
    }

    /** See {@link Store#freeBytes}. */
    public long freeBytes() {
        return store.freeBytes();
    }

    /** A view of the current state. Any thread may read it, and has to close it. */
    public KeyValueView view() {
        return new KeyValueView(store.view(), applied, revision(), history.revision(), digest());
    }
}
