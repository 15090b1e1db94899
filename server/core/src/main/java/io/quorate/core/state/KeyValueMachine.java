package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Owner;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Version;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.LostGroups;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.state.batch.BatchChanges;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.batch.WatchEventBuffer;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows;
import io.quorate.core.state.mvcc.RangeCounts;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClientTable;
import io.quorate.core.state.table.ClusterVersionTable;
import io.quorate.core.state.table.CompactionTable;
import io.quorate.core.state.table.CorruptionCheckTable;
import io.quorate.core.state.table.DeadlineQueue;
import io.quorate.core.state.table.DirectoryTable;
import io.quorate.core.state.table.HistoryHoldTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LastPromotion;
import io.quorate.core.state.table.LeaseKeyReader;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.state.table.LineageTable;
import io.quorate.core.state.table.LoadProgress;
import io.quorate.core.state.table.LoadTable;
import io.quorate.core.state.table.LogTimeTable;
import io.quorate.core.state.table.LossLog;
import io.quorate.core.state.table.MembersTable;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.state.table.RevisionMarkTable;
import io.quorate.core.state.table.RevisionTimeMarks;
import io.quorate.core.state.txn.Footprint;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.OverlayStore;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreDamagedException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The replicated key-value state machine. It applies committed entries in log order, and serves
 * reads from the result. Only one thread may use it, but a {@link KeyValueView} may be read on
 * another.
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

    private final EmptyRanges empty = new EmptyRanges(ColumnFamily.LATEST);
    private final WatchEventBuffer events = new WatchEventBuffer();
    private LogId applied;
    private long epoch;
    private long idBase;
    private long idsSkipped;
    private BatchChanges pending;
    private ClientTable clients;
    private LeaseTable leases;
    private KeyspaceTable keyspaces;
    private DirectoryTable directory;
    private RevisionMarkTable marks;
    private AccountTable accounts;
    private Authorizer authorizer;
    private CommandExecutor executor;
    private TxnTable txns;
    private TwoPhaseCommit twoPhaseCommit;
    private LogTimeTable time;
    private MembersTable members;
    private CompactionTable history;
    private HistoryHoldTable holds;
    private RevisionJumps jumps;
    private boolean hasSkipped;
    private IncrementalDigest digest;
    private CorruptionCheckTable comparison;
    private ClusterVersionTable version;
    private LineageTable lineage;
    private LoadTable load;
    private KeyspaceLoader loader;
    private RangeCounts counts;
    private BulkDeletion.Tables ofDeletions;

    /** The bulk delete in progress, if any. It is one log entry that is applied in many steps. */
    private Optional<BulkDeletion> deletion = Optional.empty();

    /** All tables, in the order of writing. The digest is last, since it covers the others. */
    private List<StateTable> tables = List.of();

    /** Creates a machine that continues from the store's state, with a cache of 256 KiB. */
    public KeyValueMachine(Store store) {
        this(store, 256 << 10);
    }

    /** Creates a machine whose cache of latest versions holds at most this many bytes. */
    public KeyValueMachine(Store store, int cacheBytes) {
        this(store, new LatestCache(cacheBytes));
    }

    /** Creates a machine whose cache shares its memory budget with {@code shared}. */
    public KeyValueMachine(Store store, LatestCache shared) {
        this.cache = shared;
        switchStore(store);
    }

    /** Switches to another store, such as a snapshot's: reloads all state and clears the cache. */
    public void switchStore(Store another) {
        this.store = another;
        this.cache = cache.newSharedCache();
        this.batch = another.batch();
        empty.clear();
        RowLayout.Applied found = RowLayout.Applied.of(store);
        this.applied = found.id();
        this.pending = new BatchChanges(store, cache, empty, found.revision());
        this.history = new CompactionTable(store);
        this.jumps = RevisionJumps.of(store);
        events.clear();
        this.epoch = RowLayout.epoch(store);
        this.idBase = InitialState.idBase(store);
        this.idsSkipped = LastPromotion.of(store).idsSkipped();
        this.digest = new IncrementalDigest(store);
        this.time = new LogTimeTable(store, digest);
        this.members = new MembersTable(store, digest);
        this.comparison = new CorruptionCheckTable(store);
        this.version = new ClusterVersionTable(store, digest);
        this.lineage = new LineageTable(store, digest);
        this.clients = new ClientTable(store, digest, pending.cost());
        this.leases = new LeaseTable(store, digest, pending.cost(), cache);
        this.keyspaces = new KeyspaceTable(store, digest);
        this.marks = new RevisionMarkTable(store, digest, version);
        this.directory = new DirectoryTable(store, digest, keyspaces, marks, lineage, version);
        this.accounts = new AccountTable(store, digest, keyspaces, pending.cost());
        this.txns = new TxnTable(store, digest, pending.cost());
        this.authorizer =
                new Authorizer(
                        accounts,
                        clients,
                        leases,
                        version,
                        id -> !isOfFirstGroup() && id != Keyspaces.DEFAULT && keyspaces.isLive(id));
        this.load = new LoadTable(store, digest);
        this.holds = new HistoryHoldTable(store, digest);
        this.tables =
                List.of(
                        pending,
                        time,
                        members,
                        clients,
                        leases,
                        history,
                        holds,
                        keyspaces,
                        directory,
                        marks,
                        accounts,
                        txns.rows(),
                        comparison,
                        version,
                        lineage,
                        load,
                        digest);
        var entryChanges =
                new EntryChanges(pending, this::layOut, this.new ChangeDispatcher(), empty);
        this.executor =
                new CommandExecutor(
                        store::view,
                        entryChanges,
                        digest,
                        leases,
                        keyspaces,
                        txns,
                        load,
                        version::now);
        this.loader =
                new KeyspaceLoader(
                        store,
                        load,
                        entryChanges,
                        pending,
                        keyspaces,
                        leases,
                        history,
                        txns,
                        this::loadFinished);
        this.twoPhaseCommit = new TwoPhaseCommit(txns, executor, authorizer, accounts, clients);
        this.counts = new RangeCounts();
        this.ofDeletions =
                new BulkDeletion.Tables(
                        store, entryChanges, pending, digest, keyspaces, holds, leases, events);
        this.deletion = Optional.empty();
        keyspaces.nextDeleted().ifPresent(executor::skipTombstones);
    }

    /**
     * A machine that goes on from this state in memory, and changes nothing here. It is valid until
     * this machine applies an entry or switches its store. Empty if the store has {@link #damage}.
     */
    public Optional<KeyValueMachine> overlay() {
        try {
            return Optional.of(new KeyValueMachine(new OverlayStore(store)));
        } catch (StoreDamagedException damaged) {
            return Optional.empty();
        }
    }

    /** What recoveries and promotions gave up, by the epochs that they began. Only in group 1. */
    public SortedMap<Long, List<KeyspaceLoss>> losses() {
        return LossLog.read(store);
    }

    public LogId applied() {
        return applied;
    }

    /**
     * The group's members as of {@link #applied()}. Empty if the group still has its initial
     * members, because no log entry has changed the membership. The membership is stored as a row,
     * so snapshots contain it.
     */
    public Optional<Members> members() {
        return members.committed();
    }

    /**
     * Makes a restored state belong to the new cluster {@code clusterId}, by beginning a {@link
     * RestoreEpoch}. Returns false, and begins no epoch, if the store cannot accept the write now.
     *
     * @param founders the new cluster's first members, over which placed groups are spread
     * @param floor the new revision will be above this one
     */
    public boolean beginEpoch(long clusterId, Members founders, long floor) {
        boolean isBegun = new RestoreEpoch(store, clusterId, founders, floor).begin();
        switchStore(store);
        return isBegun;
    }

    /** The high-water marks of revisions; empty except in group 1. */
    public RevisionMarkTable revisionMarks() {
        return marks;
    }

    /** The hash of the live state, equal on all replicas that have applied the same entries. */
    public Digest digest() {
        return digest.digest();
    }

    /** The members' latest digest reports, from the last entry that carried any. */
    public DigestReports digestReports() {
        return comparison.reports();
    }

    /** The verdict of the corruption check, from the latest and earlier digest reports. */
    public DigestVerdict digestVerdict() {
        return comparison.verdict();
    }

    /** While replicas have diverged: the member whose state the operator chose to keep, if any. */
    public Optional<NodeId> chosenState() {
        return comparison.chosen();
    }

    /** Whether the last applied log entry was a comparison of the members' state digests. */
    public boolean isJustCompared() {
        return comparison.at() == applied.index();
    }

    /**
     * The epoch: the number of times that the cluster was restored from a backup, or failed over to
     * a promoted site or a sole survivor. A revision number can stand for different changes in
     * different epochs. The epoch is stored as a row, so snapshots contain it.
     */
    public long epoch() {
        return epoch;
    }

    /**
     * The log time in nanoseconds: a replicated clock that leaders advance with {@link
     * Command.Clock}. It only grows, and stands still while there is no leader.
     */
    public long time() {
        return time.committed();
    }

    /** The cluster version, as of the last applied entry. */
    public int clusterVersion() {
        return version.committed();
    }

    /** The ids of the cluster's history and its ancestors; empty except in group 1. */
    public LineageTable lineage() {
        return lineage;
    }

    /** Whether this is the state of group 1, which also holds the cluster's list of keyspaces. */
    public boolean isOfFirstGroup() {
        return idBase == 0;
    }

    /** The ids of the live leases that a user may see, ascending. */
    public List<Long> leases(Owner owner) {
        return leases.all(owner);
    }

    /** Whether the current permissions deny a command. Also checks two-phase commit prepares. */
    public boolean denies(Command command) {
        Authorizer.Verdict verdict =
                command instanceof Command.Prepare prepare
                        ? authorizer.authorizePart(prepare)
                        : authorizer.authorize(command);
        return verdict instanceof Authorizer.Verdict.Refuse;
    }

    /** Whether a lease was granted without a user, so that every user can see it. */
    public boolean isEverybodysLease(long lease) {
        return leases.isEverybodys(lease);
    }

    /** Whether locks on these keys would delay the removal of an expired lease further. */
    public boolean delaysExpiry(Footprint keys) {
        return executor.delaysExpiry(keys);
    }

    /** Up to {@code max} of the keys that are attached to a lease. */
    public List<KeySpan> keysOfLease(long lease, int max) {
        List<KeySpan> keys = new ArrayList<>();
        try (var attached = new LeaseKeyReader(store::view)) {
            leases.visit(attached, lease, row -> keys.add(KeySpan.ofRow(row)) && keys.size() < max);
        }
        return keys;
    }

    /** The applied users and roles. Each group keeps its own copy of group 1's. */
    public Accounts accounts() {
        return accounts.committed();
    }

    public int leasesAndClients() {
        return leases.committedCount() + clients.committedCount();
    }

    public int leasesAndClientsOf(long user) {
        return leases.countOf(user) + clients.countOf(user);
    }

    /** The keyspaces after the last applied entry. */
    public KeyspaceTable keyspaces() {
        return keyspaces;
    }

    /** The table of cross-group transactions. Installing a snapshot replaces this object. */
    public TxnTable txns() {
        return txns;
    }

    /** The keyspace directory after the last applied entry; empty except in group 1. */
    public Directory directory() {
        return directory.committed();
    }

    /**
     * The replicated clock's time at which the next lease, hold or client registration expires;
     * empty if there is none. Returns 0, meaning "now", while a deleted keyspace still has rows to
     * remove.
     */
    public OptionalLong nextDeadline() {
        if (keyspaces.hasDeleted()) return OptionalLong.of(0);
        if (load.isLoading()) return clients.nextDeadline();
        return DeadlineQueue.earlier(
                holds.nextDeadline(),
                DeadlineQueue.earlier(clients.nextDeadline(), leases.nextDeadline()));
    }

    /** Whether the time to live of any key or lease is running out. */
    public boolean hasRunningTimesToLive() {
        return leases.nextDeadline().isPresent() && !load.isLoading();
    }

    /** How far the load of the group's keyspace is; empty unless the keyspace is loading. */
    public Optional<LoadProgress> loading() {
        return load.committed().filter(progress -> !progress.isFinished());
    }

    /** The revision, as of the last applied entry. */
    public long revision() {
        return pending.committedRevision();
    }

    /** The last entry whose effect would survive a crash now. May read the disk. */
    public LogId durableApplied() {
        return durableApplied(store);
    }

    /** Reads a store's last durably applied entry. Any thread may call it. */
    public static LogId durableApplied(Store store) {
        return store.durable(ColumnFamily.META, RowLayout.APPLIED_KEY)
                .map(row -> RowLayout.Applied.decode(row).id())
                .orElse(LogId.NONE);
    }

    /**
     * Applies the next entries in one batch: all of them, or a prefix if the batch fills up.
     *
     * @param entries consecutive entries, starting right after {@link #applied()}; about {@link
     *     Limits#APPLY_BYTES_MAX} at most
     * @return one outcome for each applied entry. The list is empty if the call only did one step
     *     of an unfinished {@link BulkDeletion}. The Optional is empty if the store cannot accept
     *     writes now: nothing has changed, and the caller must retry later, unless there is {@link
     *     #damage}
     */
    public Optional<List<Outcome>> apply(List<Entry> entries) {
        if (entries.isEmpty()) return Optional.of(List.of());
        events.clear();
        if (store.isThrottled()) return Optional.empty();
        try {
            return applyBatch(entries);
        } catch (StoreDamagedException damaged) {
            executor.endBatch();
            batch.clear();
            events.clear();
            tables.forEach(StateTable::begin);
            return Optional.empty();
        }
    }

    private Optional<List<Outcome>> applyBatch(List<Entry> entries) {
        tables.forEach(StateTable::begin);
        if (deletion.isEmpty()) deletion = beginDeletion(entries.getFirst());
        if (deletion.isPresent() && !deletion.get().isReady())
            return deletion.get().step(batch) ? Optional.of(List.of()) : Optional.empty();
        List<Outcome> outcomes = new ArrayList<>(entries.size());
        long index = applied.index();
        boolean isNewEpoch = beginsEpoch(entries.getFirst());
        for (Entry entry : entries) {
            boolean needsOwnBatch =
                    deletion.isPresent() || isNewEpoch || isBulkDelete(entry) || beginsEpoch(entry);
            if (pending.cost().isFull() || (needsOwnBatch && !outcomes.isEmpty())) break;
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
        new RowLayout.Applied(last, pending.revision()).write(batch);
        executor.endBatch();
        if (!store.writeAndClear(batch)) {
            events.clear();
            tables.forEach(StateTable::begin);
            return Optional.empty();
        }
        tables.forEach(StateTable::commit);
        applied = last;
        deletion = Optional.empty();
        if (hasSkipped) jumps = RevisionJumps.of(store);
        hasSkipped = false;
        if (isNewEpoch) switchStore(store);
        return Optional.of(outcomes);
    }

    private boolean beginsEpoch(Entry entry) {
        return entry.kind() == Entry.Kind.MEMBERSHIP && Members.of(entry).epoch() > epoch;
    }

    private static boolean isBulkDelete(Entry entry) {
        return entry.kind() == Entry.Kind.COMMAND && CommandCodec.isBulkDelete(entry.payload());
    }

    /** Starts a deletion if the entry is an authorized bulk delete that no lock blocks. */
    private Optional<BulkDeletion> beginDeletion(Entry entry) {
        return isBulkDelete(entry)
                        && !load.isLoading()
                        && authorizer.authorize(CommandCodec.decode(entry.payload()))
                                instanceof Authorizer.Verdict.Execute(Command.BulkDelete delete, _)
                        && !txns.blocks(delete)
                ? Optional.of(new BulkDeletion(ofDeletions, delete.keys()))
                : Optional.empty();
    }

    /** About how many bytes of rows the entries of the last {@link #apply} have touched. */
    public long lastBatchCost() {
        return pending.cost().bytes();
    }

    private Outcome outcome(Entry entry) {
        return switch (entry.kind()) {
            case NO_OP -> NOTHING;
            case MEMBERSHIP -> {
                Optional<Members> before = members.committed();
                Outcome outcome = members.change(entry.payload());
                if (beginsEpoch(entry)) {
                    lineage.beginAfterLoss(pending.revision());
                    new PromotionEpoch(
                                    store, digest, pending, keyspaces, directory, marks, accounts,
                                    txns, version)
                            .begin(entry, before, epoch, time.now(), batch);
                } else if (members.now().ids().size() == 1) allowForLostEntries();
                yield outcome;
            }
            case COMMAND -> {
                ApplyRules rules = rulesOf(entry.payload());
                Command request = CommandCodec.decode(entry.payload());
                Caller caller = request instanceof Command.By by ? by.caller() : Caller.ANONYMOUS;
                yield switch (authorizer.authorize(request)) {
                    case Authorizer.Verdict.Execute(Command command, Owner owner) ->
                            outcome(entry.index(), command, rules, owner, caller);
                    case Authorizer.Verdict.Refuse(Rejection why) -> new Outcome.Refused(why);
                };
            }
        };
    }

    /**
     * Called when a group is down to one member, as after a forced recovery from a lost majority.
     * Such a recovery can lose log entries that other groups have already acted on. In case it did,
     * this method marks the group's copy of the permissions as outdated, and skips the transaction
     * numbers that the lost entries may have used.
     */
    private void allowForLostEntries() {
        if (!isOfFirstGroup()) accounts.expireCopy();
        if (version.now() >= ClusterVersion.WITH_MULTI_TXNS) txns.skipNumbers();
    }

    /**
     * Raises the cluster version. If the new version enables cross-group transactions and this node
     * is the only member left, also skips a range of transaction numbers. The removed members may
     * have upgraded without this node, and may already have used those numbers.
     */
    private Outcome raiseVersion(Command.RaiseVersion raise) {
        boolean bringsTxns =
                version.now() < ClusterVersion.WITH_MULTI_TXNS
                        && raise.version() >= ClusterVersion.WITH_MULTI_TXNS;
        if (bringsTxns && members.now().ids().size() == 1 && !members.now().removed().isEmpty())
            txns.skipNumbers();
        if (isOfFirstGroup())
            lineage.raiseVersion(version.now(), raise.version(), pending.revision());
        return version.raise(raise);
    }

    private Outcome outcome(
            long index, Command command, ApplyRules rules, Owner owner, Caller caller) {
        long now = time.now();
        long newId = idBase + idsSkipped + index;
        if (load.isLoading() && needsOpenKeyspace(command)) return CommandExecutor.LOADING;
        return switch (command) {
            case Command.MultiTxn txn -> begin(txn, caller, Optional.empty());
            case Command.Write write -> write(write, index, rules, owner);
            case Command.TxnStep step -> twoPhaseCommit.apply(step, batch);
            case Command.BulkDelete _ ->
                    deletion.map(its -> its.finish(batch)).orElse(CommandExecutor.KEY_LOCKED);
            case Command.Once once -> applyOnce(once, index, rules, owner, caller);
            case Command.RegisterClient register ->
                    clients.register(register, newId, now, rules, owner);
            case Command.KeepAliveClient keep -> clients.keepAlive(keep.client(), now, owner);
            case Command.UnregisterClient leave -> clients.unregister(leave.client(), owner);
            case Command.GrantLease grant -> leases.grant(grant, newId, now, rules, owner);
            case Command.KeepAliveLease keep -> leases.keepAlive(keep.lease(), now, owner);
            case Command.LeaseTimeToLive query -> leases.timeToLive(query.lease(), now, owner);
            case Command.RevokeLease revoke ->
                    leases.isLive(revoke.lease(), owner)
                            ? executor.endLease(revoke.lease(), rules, batch)
                            : LeaseTable.unknown(revoke.lease());
            case Command.Compact compact ->
                    keyspaces.history().after(history.compact(compact, pending.revision()));
            case Command.CompactOlder older ->
                    keyspaces.history().after(history.compact(older, now, pending.revision()));
            case Command.SkipRevisions(long revision) -> skipTo(revision);
            case Command.Load step -> {
                Outcome outcome = loader.apply(step, now, batch);
                if (load.isLoading()) holds.endAll();
                yield outcome;
            }
            case Command.HoldHistory hold -> holds.apply(hold, pending.revision(), now);
            case Command.RaiseVersion raise -> raiseVersion(raise);
            case Command.BeginHistory() -> lineage.beginAfterLoss(pending.revision());
            case Command.SetHistoryId set -> lineage.setId(set, pending.revision());
            case Command.KeepState keep -> comparison.keep(keep, batch);
            case Command.CompareDigests compare -> comparison.compare(compare, index, batch);
            case Command.CreateKeyspace create ->
                    keyspaces.create(create, () -> advanceAboveMark(create.name()));
            case Command.AlterKeyspace alter -> keyspaces.alter(alter, this::nextRevision);
            case Command.CreateRoutedKeyspace create -> directory.create(create, pending::advance);
            case Command.CreatePartitionedKeyspace create ->
                    directory.create(create, pending::advance);
            case Command.AlterRing alter -> directory.alter(alter, pending::advance);
            case Command.ChangeRing change ->
                    directory.update(it -> it.after(change, members.now()));
            case Command.SetZones set -> directory.update(it -> it.withZones(set.zones()));
            case Command.RecordLosses(List<KeyspaceLoss> losses) -> {
                directory.update(it -> LostGroups.afterLosses(it, losses));
                yield LossLog.record(epoch, losses, digest, batch);
            }
            case Command.AdoptDirectory adopt ->
                    directory.adopt(adopt, members.now(), pending.revision());
            case Command.SetSites set -> directory.update(it -> it.withSites(set.sites()));
            case Command.ChangePlacement(PlacementChange change) ->
                    directory.changePlacement(change, members.now(), pending.revision());
            case Command.DeleteKeyspace delete ->
                    txns.blocks(delete)
                            ? CommandExecutor.KEY_LOCKED
                            : directory.delete(
                                    delete, members.now(), pending.revision(), this::nextRevision);
            case Command.RecordRevision(String keyspace, long revision) ->
                    marks.record(keyspace, revision);
            case Command.ChangeAccounts(AccountChange change) ->
                    accounts.change(change, version.now(), pending::advance);
            case Command.SetRights(Accounts copy) -> accounts.copy(copy);
            case Command.By _ -> throw new InvariantViolation("a command names two users");
            case Command.Clock clock -> advanceTime(clock.nanos(), ApplyRules.OF_VERSION_1);
            case Command.ExpireLeases due -> advanceTime(due.nanos(), ApplyRules.OF_VERSION_2);
        };
    }

    /** Makes the revision at which group 1 creates a keyspace of its own. */
    private long advanceAboveMark(String name) {
        marks.jumpFor(name, pending.revision()).ifPresent(this::jumpTo);
        return pending.advance();
    }

    /** Whether a loading keyspace refuses a command. The executor refuses writes and votes. */
    private static boolean needsOpenKeyspace(Command command) {
        return switch (command) {
            case Command.BulkDelete _,
                    Command.GrantLease _,
                    Command.KeepAliveLease _,
                    Command.LeaseTimeToLive _,
                    Command.RevokeLease _,
                    Command.Compact _,
                    Command.CompactOlder _,
                    Command.HoldHistory _,
                    Command.SkipRevisions _ ->
                    true;
            case Command _ -> false;
        };
    }

    /** Makes a revision, unless the keyspace is loading: its revisions are then the source's. */
    private long nextRevision() {
        return load.isLoading() ? pending.revision() : pending.advance();
    }

    /** Drops what is cached of the keys' counts and the revisions' jumps, which a load changes. */
    private void loadFinished() {
        hasSkipped = true;
        counts = new RangeCounts();
    }

    /**
     * Skips ahead to the requested revision, rounded up to a power of two so that jumps are rare.
     */
    private Outcome skipTo(long revision) {
        if (revision > pending.revision() && revision <= Limits.SKIPPED_REVISION_MAX)
            jumpTo(Long.highestOneBit(2 * revision - 1));
        return NOTHING;
    }

    /**
     * Jumps to a revision, and ends the current batch of applied entries, so that this jump is
     * written to the store. The next jump reads the list of earlier jumps from there.
     */
    private void jumpTo(long first) {
        long last = pending.revision();
        pending.skip(first - last);
        batch.put(ColumnFamily.META, RevisionJumps.KEY, jumps.encodeWith(last, first));
        pending.cost().countRow(Limits.APPLY_WORK_BYTES_MAX);
        hasSkipped = true;
    }

    /**
     * Advances the replicated clock, and expires the clients and leases that are due. One log entry
     * expires only a limited number of them; the leader proposes further entries for the rest.
     */
    private Outcome advanceTime(long nanos, ApplyRules rules) {
        time.advanceTo(nanos);
        clients.expire(time.now(), rules);
        holds.expire(time.now());
        if (!load.isLoading()) executor.expireLeases(time.now(), rules, batch);
        keyspaces.nextDeleted().ifPresent(keyspace -> executor.removeRows(keyspace, rules, batch));
        return NOTHING;
    }

    private Outcome write(Command.Write write, long index, ApplyRules rules, Owner owner) {
        return txns.blocks(write)
                ? CommandExecutor.KEY_LOCKED
                : executor.execute(write, index, time.now(), rules, owner, batch);
    }

    private Outcome begin(Command.MultiTxn txn, Caller caller, Optional<Command.Once> numbered) {
        return txns.blocks(txn)
                ? CommandExecutor.KEY_LOCKED
                : twoPhaseCommit.begin(txn, caller, numbered, batch);
    }

    /**
     * Applies a client's write exactly once. If a transaction's lock blocks it, no outcome is
     * cached, so the client can retry with the same sequence number.
     */
    private Outcome applyOnce(
            Command.Once once, long index, ApplyRules rules, Owner owner, Caller caller) {
        Optional<Outcome> response = clients.deduplicate(once, time.now(), owner);
        if (response.isPresent()) return response.get();
        Command.Write write = CommandCodec.decodeWrite(once.change());
        Outcome outcome =
                write instanceof Command.MultiTxn txn
                        ? begin(txn, caller, Optional.of(once))
                        : write(write, index, rules, owner);
        if (!outcome.equals(CommandExecutor.KEY_LOCKED))
            clients.recordOutcome(once, outcome, owner);
        return outcome;
    }

    /** The first revision that can be read; 0 if history was never compacted. */
    public long compactedRevision() {
        return history.revision();
    }

    /** The first revision whose rows must stay: the compacted one, or a lower one that is held. */
    public long keptRevision() {
        return holds.lowest(history.revision());
    }

    /** The ranges of revision numbers that were skipped, for example at a restore or failover. */
    public RevisionJumps jumps() {
        return jumps;
    }

    /** Summarizes the recorded pairs of time and revision, for compaction by age. */
    public RevisionTimeMarks historyMarks() {
        return history.marks(revision());
    }

    /** Purges unreachable history rows. False, with no change, if the store cannot write now. */
    public boolean purge(PurgeRows rows) {
        rows.remove(batch);
        return store.writeAndClear(batch);
    }

    /** The watch events of the last {@link #apply}, if buffering is enabled. */
    public WatchEventBuffer events() {
        return events;
    }

    /** The live version of a key. */
    public Optional<Version> get(int keyspace, Bytes key) {
        Bytes row = RowLayout.latest(keyspace, key);
        Optional<Bytes> cached = cache.get(row);
        if (cached.isPresent())
            return Optional.of(VersionRow.whole(cached.get()).version(store).copied());
        Optional<VersionRow> stored = store.get(ColumnFamily.LATEST, row).map(VersionRow::whole);
        if (stored.isEmpty()) return Optional.empty();
        Version found = stored.get().version(store);
        cache.put(row, stored.get().head(), stored.get().isStub() ? found.value() : Bytes.EMPTY);
        return Optional.of(found);
    }

    /** Turns a new row into a stub if its value is large. Each replica decides this for itself. */
    private VersionRow layOut(Bytes row, VersionRow made) {
        boolean isSeparate =
                version.now() >= ClusterVersion.WITH_SEPARATE_VALUES
                        && store.separates(made.tail().size());
        return isSeparate ? made.asStub(digest.of(row, made)) : made;
    }

    /** What is wrong with the store's files; see {@link Store#damage}. */
    public Optional<String> damage() {
        return store.damage();
    }

    /** How many bytes the state takes on the disk, roughly. */
    public long storeBytes() {
        return store.bytes();
    }

    /** About how many bytes of the disk are free; see {@link Store#freeBytes}. */
    public long freeBytes() {
        return store.freeBytes();
    }

    /** A view of the current state. Any thread may read it, and has to close it. */
    public KeyValueView view() {
        return new KeyValueView(
                store.view(), applied, revision(), history.revision(), digest(), counts);
    }

    /** Updates the digest, leases, keyspace usage and watches whenever a key changes. */
    private final class ChangeDispatcher implements EntryChanges.Listener {

        @Override
        public void changed(EntryChanges.Change change) {
            digest.changed(change.row(), change.live(), change.left());
            leases.moved(change.row(), change.leaseBefore(), change.lease());
            keyspaces.changed(change);
            if (!load.isLoading()) events.add(change, pending::lookUpValue);
        }

        @Override
        public void addedToHistory(EntryChanges.Change change) {
            keyspaces.addedToHistory(change);
            holds.count(1, KeyspaceTable.historyBytes(change));
        }

        @Override
        public void dropped(Bytes row, VersionRow live) {
            digest.changed(row, Optional.of(live), Optional.empty());
            leases.moved(row, live.readHead().lease(), 0);
            keyspaces.removed(RowLayout.keyspace(row), KeyspaceTable.size(row, live));
        }
    }

    /** Begins a scan that checks all rows for bit rot. The caller closes it. */
    public ScrubScan scrub() {
        return new ScrubScan(store, revision(), digest());
    }

    private ApplyRules rulesOf(Bytes command) {
        if (version.now() >= ClusterVersion.WITH_SAFE_RECOVERY) return ApplyRules.OF_VERSION_10;
        if (version.now() >= ClusterVersion.WITH_RESERVES) return ApplyRules.OF_VERSION_9;
        return CommandCodec.rules(command);
    }
}
