package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Owner;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.TxnPart;
import io.quorate.core.command.Usage;
import io.quorate.core.command.Version;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LeaseKeyReader;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.state.table.LoadTable;
import io.quorate.core.state.txn.Footprint;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Executes puts, deletes, transactions and lease expiry, one command after the other. Each takes
 * effect as a whole, or fails with a {@link Rejection} and changes nothing.
 */
final class CommandExecutor {

    static final Outcome KEY_LOCKED = new Outcome.Refused(new Rejection.KeyLocked());
    static final Outcome LOADING = new Outcome.Refused(new Rejection.KeyspaceLoading());

    private enum Run {
        /** Checks the command and applies its changes. */
        PLAIN,
        /** A dry run that decides a two-phase commit vote. Its changes are dropped. */
        DRY,
        /**
         * Applies this group's part of a two-phase commit. The group has already voted yes, so no
         * check may refuse the part now.
         */
        VOTED
    }

    private final Supplier<StoreView> views;
    private final EntryChanges entryChanges;
    private final IncrementalDigest digest;
    private final LeaseTable leases;
    private final KeyspaceTable keyspaces;
    private final TxnTable txns;
    private final LoadTable load;
    private final IntSupplier clusterVersion;
    private final IntFunction<Usage> reserved;
    private final LockedLeaseKeys lockedLeaseKeys;
    private final EntryBudget budget = new EntryBudget();
    private final SequencedMap<Long, Long> ttlLeases = new LinkedHashMap<>();
    private long index;
    private ApplyRules rules = ApplyRules.OF_VERSION_1;
    private Owner owner = Owner.ANYONE;
    private Run run = Run.PLAIN;

    /** {@code views} opens a view of the store that includes the earlier batches. */
    CommandExecutor(
            Supplier<StoreView> views,
            EntryChanges entryChanges,
            IncrementalDigest digest,
            LeaseTable leases,
            KeyspaceTable keyspaces,
            TxnTable txns,
            LoadTable load,
            IntSupplier clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.load = load;
        this.views = views;
        this.txns = txns;
        this.reserved = txns::reserved;
        this.entryChanges = entryChanges;
        this.digest = digest;
        this.leases = leases;
        this.lockedLeaseKeys = new LockedLeaseKeys(leases);
        this.keyspaces = keyspaces;
    }

    /**
     * Executes a write, and adds its changes to the batch. {@code entry} is its log index, and
     * {@code now} the time of the replicated clock.
     */
    Outcome execute(
            Command.Write command,
            long entry,
            long now,
            ApplyRules entryRules,
            Owner entryOwner,
            StoreBatch batch) {
        if (load.isLoading()) return LOADING;
        entryChanges.begin();
        budget.begin(entryRules);
        ttlLeases.clear();
        index = entry;
        rules = entryRules;
        owner = entryOwner;
        run = Run.PLAIN;
        Outcome outcome =
                switch (command) {
                    case Command.Change change -> executeChange(change);
                    case Command.Fenced fenced -> executeFenced(fenced);
                    case Command.MultiTxn _ ->
                            throw new InvariantViolation("a transaction is executed part by part");
                };
        Optional<Rejection> rejection = budget.rejection();
        if (rejection.isPresent()) return new Outcome.Refused(rejection.get());
        ttlLeases.forEach((lease, ttlNanos) -> leases.grantTtlLease(lease, ttlNanos, now, owner));
        entryChanges.commit(batch);
        return outcome;
    }

    /** Tries this group's part of a two-phase commit to decide its vote, and keeps no change. */
    Outcome dryRun(TxnPart part) {
        if (load.isLoading()) return LOADING;
        entryChanges.begin();
        budget.begin(
                clusterVersion.getAsInt() >= ClusterVersion.WITH_SAFE_RECOVERY
                        ? ApplyRules.OF_VERSION_10
                        : ApplyRules.OF_VERSION_2);
        run = Run.DRY;
        List<Compare> compares = part.txn().compares();
        int met = 0;
        while (met < compares.size() && holds(compares.get(met))) met++;
        Outcome outcome =
                met < compares.size()
                        ? new Outcome.Unmet(part.group(), met, entryChanges.revision())
                        : branch(Outcome.Branch.SUCCESS, part.txn().success());
        keyspaces.checkQuota(entryChanges.changes(), reserved).ifPresent(budget::reject);
        return budget.rejection().<Outcome>map(Outcome.Refused::new).orElse(outcome);
    }

    /** How much the last dry run would grow each keyspace; 0 for one that it would shrink. */
    SortedMap<Integer, Usage> growth() {
        SortedMap<Integer, Usage> growth = new TreeMap<>();
        for (EntryChanges.Change change : entryChanges.changes())
            growth.merge(
                    RowLayout.keyspace(change.row()), KeyspaceTable.growth(change), Usage::plus);
        growth.replaceAll((_, its) -> new Usage(Math.max(0, its.keys()), Math.max(0, its.bytes())));
        return growth;
    }

    /** Executes this group's part of a cross-group transaction after a successful dry run. */
    Outcome.Txn commit(TxnPart part, StoreBatch batch) {
        entryChanges.begin();
        budget.beginUnlimited();
        run = Run.VOTED;
        Outcome.Txn outcome = branch(Outcome.Branch.SUCCESS, part.txn().success());
        InvariantViolation.require(
                budget.rejection().isEmpty(),
                "a part fails after its vote: %s",
                budget.rejection());
        entryChanges.commit(batch);
        return outcome;
    }

    /** Frees the last log entry's changes, which an idle group would otherwise keep in memory. */
    void endBatch() {
        entryChanges.begin();
        lockedLeaseKeys.prune();
    }

    /** Executes a change, and rejects it if it exceeds a keyspace quota or the lease limit. */
    private Outcome executeChange(Command.Change change) {
        if (rules.include(ApplyRules.OF_VERSION_9) && change instanceof Command.Txn)
            budget.countEndedApart();
        Outcome outcome = executeOperation(change);
        keyspaces.checkQuota(entryChanges.changes(), reserved).ifPresent(budget::reject);
        if (rules != ApplyRules.OF_VERSION_1
                && !leases.hasCapacityFor(ttlLeases.size() - endedTtlLeases(), rules, owner)) {
            budget.reject(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        }
        return outcome;
    }

    /**
     * Counts the TTL leases that this change ends. Each key with a time to live has its own lease.
     * That lease ends when the key is deleted or overwritten.
     */
    private int endedTtlLeases() {
        int count = 0;
        for (EntryChanges.Change change : entryChanges.changes()) {
            long lease = change.leaseBefore();
            if (leases.isOfKey(lease) || ttlLeases.containsKey(lease)) count++;
        }
        return count;
    }

    /**
     * Ends a lease, and deletes its attached keys at one revision. If the lease has more keys than
     * one log entry may read, this deletes only some, and the lease stays until all are deleted.
     */
    Outcome endLease(long lease, ApplyRules entryRules, StoreBatch batch) {
        entryChanges.begin();
        budget.begin(entryRules);
        Attached keys;
        try (var attached = new LeaseKeyReader(views)) {
            keys = keysOf(attached, lease);
        }
        if (isLocked(keys)) return KEY_LOCKED;
        long count = deleteLeaseKeys(lease, keys);
        long revision = entryChanges.revision();
        entryChanges.commitDropped(batch);
        entryChanges.commit(batch);
        if (keys.isComplete()) leases.remove(lease);
        return new Outcome.Deleted(revision, count);
    }

    /**
     * Expires as many due leases as fit in one log entry, all under one revision. If the first
     * lease has more keys than one revoke may delete, only that many are deleted now. Each later
     * lease is either expired with all its keys, or left for the next entry. A lease keeps its keys
     * while a transaction locks any of them.
     */
    void expireLeases(long now, ApplyRules entryRules, StoreBatch batch) {
        if (entryRules == ApplyRules.OF_VERSION_1) {
            leases.earliestExpired(now).ifPresent(lease -> endLease(lease, entryRules, batch));
            return;
        }
        Optional<Long> next = leases.nextToExpire(now);
        if (next.isEmpty()) return;
        entryChanges.begin();
        budget.begin(entryRules);
        try (var attached = new LeaseKeyReader(views)) {
            for (boolean isFirst = true; next.isPresent(); isFirst = false) {
                Attached keys = keysOf(attached, next.get());
                boolean isLocked = isLocked(keys);
                if (isLocked) postponeRemoval(next.get(), keys, now);
                else if (keys.isComplete() || isFirst) deleteLeaseKeys(next.get(), keys);
                if (!keys.isComplete()) break;
                if (!isLocked) leases.remove(next.get());
                budget.limitKeys(Limits.EXPIRED_KEYS_MAX);
                next =
                        budget.countKey() && budget.hasKeysLeft()
                                ? leases.nextToExpire(now)
                                : Optional.empty();
            }
        }
        entryChanges.commitDropped(batch);
        entryChanges.commit(batch);
    }

    private void postponeRemoval(long lease, Attached keys, long now) {
        leases.postponeRemoval(lease, now);
        for (var key : keys.rows()) {
            if (txns.isLocked(key.getKey())) lockedLeaseKeys.add(key.getKey(), lease);
        }
    }

    /** Whether locks on these keys would delay the removal of an expired lease further. */
    boolean delaysExpiry(Footprint keys) {
        return lockedLeaseKeys.overlaps(keys);
    }

    /** A lease's keys with their rows. Incomplete if they exceed the read limit of a log entry. */
    private record Attached(List<Map.Entry<Bytes, VersionRow>> rows, boolean isComplete) {}

    private boolean isLocked(Attached keys) {
        return txns.hasLocks() && keys.rows().stream().anyMatch(key -> txns.isLocked(key.getKey()));
    }

    /**
     * Whether a two-phase commit may lock this key: not if the key's lease has expired. A lock
     * delays the key's removal, so overlapping transactions could otherwise keep the key alive
     * forever. This is checked only in the dry run that decides this group's vote.
     */
    private boolean mayLock(VersionRow live) {
        if (run != Run.DRY) return true;
        long lease = live.readHead().lease();
        if (lease == 0 || leases.isLive(lease, Owner.ANYONE)) return true;
        budget.reject(new Rejection.KeyLocked());
        return false;
    }

    private Attached keysOf(LeaseKeyReader attached, long lease) {
        List<Map.Entry<Bytes, VersionRow>> rows = new ArrayList<>();
        leases.visit(
                attached,
                lease,
                row -> {
                    VersionRow live = entryChanges.live(row).orElseThrow();
                    return budget.countKey()
                            && budget.countDeleted(row, live, Previous.LEFT_OUT)
                            && rows.add(Map.entry(row, live));
                });
        return new Attached(rows, budget.rejection().isEmpty());
    }

    /**
     * Deletes the given keys of a lease, and returns how many of them were in keyspaces that still
     * exist. If the lease has further keys, the lease is kept but marked as ended.
     */
    private long deleteLeaseKeys(long lease, Attached keys) {
        long count = 0;
        for (var key : keys.rows()) {
            if (keyspaces.isLive(RowLayout.keyspace(key.getKey()))) {
                entryChanges.delete(key.getKey(), key.getValue());
                count++;
            } else {
                entryChanges.drop(key.getKey(), key.getValue());
            }
        }
        if (!keys.isComplete()) leases.end(lease);
        return count;
    }

    /** Executes a change only if its fencing token still matches the lock's key. */
    private Outcome executeFenced(Command.Fenced fenced) {
        Fence fence = fenced.fence();
        long created =
                entryChanges
                        .live(RowLayout.latest(fence.keyspace(), fence.key()))
                        .filter(_ -> keyspaces.isLive(fence.keyspace()))
                        .map(live -> live.readHead().createRevision())
                        .orElse(0L);
        if (created == fence.createRevision()) return executeChange(fenced.change());
        budget.reject(new Rejection.StaleFence(fence.createRevision(), created));
        return new Outcome.Nothing();
    }

    /**
     * Removes as many rows of a deleted keyspace as one log entry may. No client can see these
     * rows, so removing them creates no revision.
     */
    void removeRows(int keyspace, ApplyRules entryRules, StoreBatch batch) {
        entryChanges.begin();
        budget.begin(entryRules);
        int[] count = {0};
        boolean[] all = {true};
        entryChanges.scan(
                KeySpan.ofKeyspace(keyspace),
                (row, live) -> {
                    all[0] =
                            count[0]++ < Limits.REMOVED_KEYS_MAX
                                    && budget.countDeleted(row, live, Previous.LEFT_OUT);
                    if (all[0]) entryChanges.drop(row, live);
                    return all[0];
                });
        entryChanges.commitDropped(batch);
        if (all[0]) keyspaces.purge(keyspace);
    }

    /**
     * Scans to the first remaining row of a deleted keyspace, so that later scans can skip the
     * tombstones before that row. The scan may be slow, so call this before applying entries.
     */
    void skipTombstones(int keyspace) {
        entryChanges.begin();
        entryChanges.scan(KeySpan.ofKeyspace(keyspace), (_, _) -> false);
    }

    private Outcome executeOperation(Operation operation) {
        return switch (operation) {
            case Command.Put put -> put(put);
            case Command.Delete delete -> delete(delete);
            case Command.Txn txn -> txn(txn);
            case Query query -> read(query);
        };
    }

    private Outcome put(Command.Put put) {
        Bytes row = RowLayout.latest(put.keyspace(), put.key());
        Optional<VersionRow> live = entryChanges.live(row);
        if (live.isPresent()
                && !(budget.countEnded(live.get().size(), put.previous()) && mayLock(live.get())))
            return new Outcome.Nothing();
        Optional<Rejection> rejection =
                run == Run.VOTED
                        ? Optional.empty()
                        : keyspaces.whyNotPut(put.keyspace(), put.value().size());
        if (rejection.isPresent()) {
            budget.reject(rejection.get());
            return new Outcome.Nothing();
        }
        if (put.lease() != 0
                && (!leases.isLive(put.lease(), owner) || leases.isOfKey(put.lease()))) {
            budget.reject(new Rejection.UnknownLease(put.lease()));
            return new Outcome.Nothing();
        }
        long lease = put.ttlNanos() == 0 ? put.lease() : newTtlLease(put.ttlNanos());
        entryChanges.put(row, live, put.value(), lease);
        Optional<VersionRow> previous = put.previous() == Previous.WANTED ? live : Optional.empty();
        return new Outcome.Put(entryChanges.revision(), previous.map(this::copyOf));
    }

    /**
     * Returns the id of a new lease that implements one key's TTL. The lease is granted later, and
     * only if the command succeeds.
     */
    private long newTtlLease(long ttlNanos) {
        if (rules == ApplyRules.OF_VERSION_1
                && !leases.hasCapacityFor(ttlLeases.size() + 1, rules, owner)) {
            budget.reject(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        }
        long lease =
                leases.freeIdFrom(
                        ttlLeases.isEmpty()
                                ? LeaseTable.ttlLeaseId(index, 0)
                                : ttlLeases.lastEntry().getKey() + 1);
        ttlLeases.put(lease, ttlNanos);
        return lease;
    }

    private Outcome delete(Command.Delete delete) {
        List<KeyVersion> previous = new ArrayList<>();
        List<Ended> ended = new ArrayList<>();
        visit(
                delete.keys(),
                (row, live) -> {
                    if (!budget.countDeleted(row, live, delete.previous())) return false;
                    if (delete.previous() == Previous.WANTED) {
                        previous.add(new KeyVersion(RowLayout.key(row), copyOf(live)));
                    }
                    return ended.add(new Ended(row, live));
                });
        for (Ended key : ended) entryChanges.delete(key.row(), key.live());
        return new Outcome.Deleted(entryChanges.revision(), ended.size(), previous);
    }

    private record Ended(Bytes row, VersionRow live) {}

    private Version copyOf(VersionRow live) {
        return entryChanges.version(live).copied();
    }

    private Outcome read(Query query) {
        var collector = new QueryCollector(query, budget, this::copyOf);
        visit(query.keys(), collector);
        return collector.outcome(entryChanges.revision());
    }

    private Outcome txn(Command.Txn txn) {
        boolean holds = true;
        for (Compare compare : txn.compares()) holds = holds && holds(compare);
        return holds
                ? branch(Outcome.Branch.SUCCESS, txn.success())
                : branch(Outcome.Branch.FAILURE, txn.failure());
    }

    private Outcome.Txn branch(Outcome.Branch branch, List<Operation> operations) {
        List<Outcome> results = new ArrayList<>();
        for (Operation operation : operations) {
            if (budget.rejection().isPresent()) break;
            results.add(executeOperation(operation));
        }
        return new Outcome.Txn(entryChanges.revision(), branch, results);
    }

    private boolean holds(Compare compare) {
        boolean[] all = {true};
        boolean[] any = {false};
        visit(
                compare.keys(),
                (row, live) -> {
                    any[0] = true;
                    all[0] = holds(compare, row, live);
                    return all[0];
                });
        return any[0] ? all[0] : compare.holds(Optional.empty());
    }

    /**
     * Tests one key. Reads the key's value only if neither its length nor its hash decides the
     * test. What is counted must not depend on whether this replica has a stub, and so a hash.
     */
    private boolean holds(Compare compare, Bytes row, VersionRow live) {
        if (!(compare.test() instanceof Compare.Test.Value(Compare.Relation by, Bytes operand)))
            return compare.holds(Optional.of(live.versionInMemory()));
        if (by == Compare.Relation.EQUAL || by == Compare.Relation.NOT_EQUAL) {
            boolean isEqual =
                    live.valueBytes() == operand.size()
                            && mayHaveValue(row, live, operand)
                            && entryChanges.version(live).value().equals(operand);
            if (isEqual && !budget.countCompared(live.valueBytes())) return false;
            return isEqual == (by == Compare.Relation.EQUAL);
        }
        if (operand.isEmpty()) return by == Compare.Relation.GREATER && live.valueBytes() > 0;
        return budget.countCompared(live.valueBytes())
                && compare.holds(Optional.of(entryChanges.version(live)));
    }

    /** False if a stub's hash shows that the value is another. Equal hashes prove nothing. */
    private boolean mayHaveValue(Bytes row, VersionRow live, Bytes value) {
        return !live.isStub() || digest.of(row, live.asPlain(value)).equals(live.hash());
    }

    private void visit(Keys keys, EntryChanges.Visitor visitor) {
        if (budget.rejection().isPresent()) return;
        // Skip the keyspace check once this group has voted yes in two-phase commit, because that
        // vote is binding. The keyspace can have been deleted since the vote, but only if the
        // transaction found no keys in it.
        if (run != Run.VOTED && !keyspaces.isLive(keys.keyspace())) {
            budget.reject(new Rejection.UnknownKeyspace(keys.keyspace()));
            return;
        }
        switch (keys) {
            case Keys.One one -> {
                Bytes row = RowLayout.latest(one.keyspace(), one.key());
                entryChanges.live(row).ifPresent(live -> offer(row, live, visitor));
            }
            case Keys.Range range -> {
                KeySpan span = KeySpan.of(range);
                if (span.isEmpty()) return;
                entryChanges.scan(
                        span, (row, live) -> budget.countKey() && offer(row, live, visitor));
            }
        }
    }

    /**
     * Passes a key to the visitor, and returns whether to continue the scan. Rejects the command
     * instead if it has read too many bytes, or if it is part of a two-phase commit that would lock
     * a key whose lease has expired.
     */
    private boolean offer(Bytes row, VersionRow live, EntryChanges.Visitor visitor) {
        return budget.countRead(live.size()) && mayLock(live) && visitor.visit(row, live);
    }
}
