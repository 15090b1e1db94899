package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.SplitMix64;
import io.quorate.core.access.Owner;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.state.row.StoredRowIterator;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The leases and their attached keys. Leases are in memory and in rows, and attached keys only in
 * rows. All of it is the same on every replica, and snapshots contain it.
 */
public final class LeaseTable implements StateTable {

    /** The value of the row that attaches a key to a lease. */
    private static final Optional<Bytes> ATTACHED = Optional.of(Bytes.EMPTY);

    /**
     * The lowest id of a TTL lease: the private lease of one key that was put with a time to live.
     * It ends with the key or with the key's next put. Its id contains the entry's index, so it is
     * unique.
     */
    public static final long TTL_LEASE_ID_MIN = Limits.LEASE_ID_MAX + 1;

    /** The increment of SplitMix64: 2^64 over the golden ratio. Being odd, it visits every long. */
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /**
     * The delay before retrying to remove an ended lease's keys, if one was locked. Changing it
     * would make replicas diverge.
     */
    private static final long LOCKED_RETRY_NANOS = 250_000_000;

    /** The TTL lease ids reserved for each entry: more than the puts that one can hold. */
    private static final int TTL_LEASES_PER_ENTRY = 1 << 10;

    private final IncrementalDigest digest;
    private final Map<Long, LeaseRecord> leases = new LinkedHashMap<>();
    private final LeaseExpiryQueue deadlines;
    private final Map<Long, Optional<LeaseRecord>> changed = new LinkedHashMap<>();
    private final NavigableMap<Bytes, Attachment> attachments = new TreeMap<>();
    private final EmptyRanges empty = new EmptyRanges(ColumnFamily.META);
    private final BatchCost cost;

    /** Caches the key of each recent TTL lease, which saves a seek in the store. */
    private final LatestCache ttlKeyCache;

    private final UserCounts counts = new UserCounts();

    private enum Attachment {
        MADE,
        ENDED
    }

    /** Loads the table from a store. The table updates the digest as it changes rows. */
    public LeaseTable(Store store, IncrementalDigest digest, BatchCost cost, LatestCache cache) {
        this.deadlines = new LeaseExpiryQueue(LastPromotion.of(store).time());
        this.ttlKeyCache = cache.newSharedCache();
        this.digest = digest;
        this.cost = cost;
        try (StoreView view = store.view();
                StoreCursor rows =
                        view.cursor(ColumnFamily.META, LeaseRows.begin(), LeaseRows.end())) {
            for (; rows.isValid(); rows.next()) {
                long id = LeaseRows.lease(rows.key());
                LeaseRecord lease = LeaseRecord.decode(rows.value());
                leases.put(id, lease);
                moved(id, Optional.empty(), Optional.of(lease));
            }
        }
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        changed.forEach((id, lease) -> moved(id, lease, Optional.ofNullable(leases.get(id))));
        changed.clear();
        attachments.clear();
    }

    /**
     * Updates the deadlines at once, so that each entry sees the effect of the entries before it,
     * in the same batch or not.
     */
    private void change(long id, Optional<LeaseRecord> after) {
        moved(id, find(id), after);
        changed.put(id, after);
    }

    private void moved(long id, Optional<LeaseRecord> before, Optional<LeaseRecord> after) {
        before.ifPresent(lease -> deadlines.remove(id, lease));
        after.ifPresent(lease -> deadlines.add(id, lease));
        if (before.isPresent() && after.isPresent() && before.get().user() == after.get().user())
            return;
        before.ifPresent(lease -> counts.remove(lease.user()));
        after.ifPresent(lease -> counts.add(lease.user()));
    }

    /** When the first lease ends; empty if there is none. */
    public OptionalLong nextDeadline() {
        return deadlines.next();
    }

    /** The leases that have not ended, ascending. Not to be called during a batch. */
    public List<Long> all(Owner owner) {
        List<Long> all = new ArrayList<>();
        leases.forEach(
                (id, lease) -> {
                    if (lease.isLive() && owner.sees(lease.user())) all.add(id);
                });
        Collections.sort(all);
        return all;
    }

    public boolean isLive(long id, Owner owner) {
        return live(id, owner).isPresent();
    }

    /** Whether the lease exists, and is another user's. */
    public boolean isForeign(long id, Owner owner) {
        return find(id).filter(lease -> !owner.sees(lease.user())).isPresent();
    }

    /** Whether the lease exists, and was granted without a user. */
    public boolean isEverybodys(long id) {
        return find(id).filter(lease -> lease.user() == 0).isPresent();
    }

    private Optional<LeaseRecord> live(long id, Owner owner) {
        return find(id).filter(lease -> lease.isLive() && owner.sees(lease.user()));
    }

    private Optional<LeaseRecord> find(long id) {
        Optional<LeaseRecord> inBatch = changed.get(id);
        return inBatch == null ? Optional.ofNullable(leases.get(id)) : inBatch;
    }

    public Outcome grant(
            Command.GrantLease command, long index, long now, ApplyRules rules, Owner owner) {
        long id = command.lease() == 0 ? chooseId(index, rules) : command.lease();
        if (find(id).isPresent()) return new Outcome.Refused(new Rejection.LeaseExists(id));
        if (!hasCapacityFor(1, rules, owner)) {
            return new Outcome.Refused(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        }
        LeaseRecord lease = LeaseRecord.granted(command.ttlNanos(), now, owner);
        change(id, Optional.of(lease));
        return leased(id, lease, now);
    }

    /**
     * Chooses the id of a new lease: the entry's index, or another free one if a client has already
     * chosen that index.
     */
    private long chooseId(long index, ApplyRules rules) {
        long id = index;
        long seed = index;
        while (rules != ApplyRules.OF_VERSION_1 && (id == 0 || find(id).isPresent())) {
            seed += GOLDEN_GAMMA;
            id = SplitMix64.mix(seed) & (TTL_LEASE_ID_MIN - 1);
        }
        return id;
    }

    /**
     * The id of the lease for a key with a time to live, from the log entry's index and the put's
     * position within that entry.
     */
    public static long ttlLeaseId(long index, int number) {
        return TTL_LEASE_ID_MIN + index * TTL_LEASES_PER_ENTRY + number;
    }

    /** Whether this many more leases are allowed. */
    public boolean hasCapacityFor(int more, ApplyRules rules, Owner owner) {
        return more <= 0 || counts.admits(owner.user(), more, Limits.LEASES_MAX, rules);
    }

    /** How many leases a user owns. */
    public int countOf(long user) {
        return counts.of(user);
    }

    /** Creates the lease of a single key. */
    public void grantTtlLease(long id, long ttlNanos, long now, Owner owner) {
        change(id, Optional.of(LeaseRecord.granted(ttlNanos, now, owner)));
    }

    public Outcome keepAlive(long id, long now, Owner owner) {
        Optional<LeaseRecord> lease = live(id, owner).map(found -> found.renewed(now));
        if (lease.isEmpty()) return unknown(id);
        change(id, lease);
        return leased(id, lease.get(), now);
    }

    public Outcome timeToLive(long id, long now, Owner owner) {
        return live(id, owner).map(lease -> leased(id, lease, now)).orElseGet(() -> unknown(id));
    }

    private Outcome leased(long id, LeaseRecord lease, long now) {
        return new Outcome.Leased(
                id, lease.ttlNanos(), Math.max(0, deadlines.deadline(id, lease) - now));
    }

    public static Outcome unknown(long id) {
        return new Outcome.Refused(new Rejection.UnknownLease(id));
    }

    /** Ends a lease. From here on no key can be attached to it, and its keys will be removed. */
    public void end(long id) {
        change(id, find(id).map(LeaseRecord::ended));
    }

    /** Ends a lease, but postpones removing its keys because a transaction has locked one. */
    public void postponeRemoval(long id, long now) {
        change(id, find(id).map(lease -> lease.endedUntil(now + LOCKED_RETRY_NANOS)));
    }

    /**
     * Removes a lease that has ended and has no keys any more, or the lease of a single key that is
     * gone.
     */
    public void remove(long id) {
        if (find(id).isEmpty()) return;
        change(id, Optional.empty());
    }

    /** The lease with the earliest deadline, if it is due. */
    public Optional<Long> earliestExpired(long now) {
        return deadlines.earliest(now);
    }

    /** The due lease that should end next. Leases that clients hold come first. */
    public Optional<Long> nextToExpire(long now) {
        return deadlines.mostUrgent(now);
    }

    /** Moves a key from one lease to another; 0 stands for none. */
    public void moved(Bytes latest, long before, long after) {
        if (before == after) return;
        if (before != 0) {
            Bytes row = LeaseRows.attached(before, latest);
            attachments.put(row, Attachment.ENDED);
            digest.replaced(row, ATTACHED, Optional.empty());
            if (before >= TTL_LEASE_ID_MIN) remove(before);
        }
        if (after != 0) {
            Bytes row = LeaseRows.attached(after, latest);
            attachments.put(row, Attachment.MADE);
            digest.replaced(row, Optional.empty(), ATTACHED);
        }
    }

    /** Visits the keys that are attached to a lease, as rows in LATEST, until the visitor stops. */
    public void visit(LeaseKeyReader inStore, long id, KeyVisitor visitor) {
        Optional<Bytes> cached =
                id >= TTL_LEASE_ID_MIN ? ttlKeyCache.get(cacheKey(id)) : Optional.empty();
        if (cached.isPresent()) {
            visitor.visit(Bytes.wrap(cached.get().toArray()));
            return;
        }
        Bytes from = LeaseRows.attachedBegin(id);
        Bytes to = LeaseRows.attachedEnd(id);
        NavigableMap<Bytes, Attachment> rows = new TreeMap<>(attachments.subMap(from, to));
        if (id >= TTL_LEASE_ID_MIN) {
            Optional<Bytes> only =
                    rows.isEmpty() ? inStore.singleKey(id) : Optional.of(rows.firstKey());
            only.map(LeaseRows::latest).ifPresent(visitor::visit);
            return;
        }
        try (var stored = inStore.of(id, empty, cost)) {
            Optional<Bytes> next = next(stored);
            while (next.isPresent() || !rows.isEmpty()) {
                boolean fromBatch =
                        next.isEmpty()
                                || (!rows.isEmpty() && rows.firstKey().compareTo(next.get()) <= 0);
                Bytes row = fromBatch ? rows.firstKey() : next.get();
                if (next.isPresent() && next.get().equals(row)) next = next(stored);
                boolean isEnded = fromBatch && rows.pollFirstEntry().getValue() == Attachment.ENDED;
                if (!isEnded && !visitor.visit(LeaseRows.latest(row))) return;
            }
        }
    }

    /** The cache key of a lease. The id is scrambled, because consecutive ids hash poorly. */
    private static Bytes cacheKey(long id) {
        return LeaseRows.key(SplitMix64.mix(id));
    }

    private static Optional<Bytes> next(StoredRowIterator<Bytes> rows) {
        return rows.hasNext() ? Optional.of(rows.next().getKey()) : Optional.empty();
    }

    /** Receives attached keys. */
    public interface KeyVisitor {
        /** Receives a key, as its row in LATEST. Returns whether to continue. */
        boolean visit(Bytes latest);
    }

    /** Writes what the batch changed. */
    @Override
    public void write(StoreBatch batch) {
        changed.forEach(
                (id, lease) -> {
                    Bytes key = LeaseRows.key(id);
                    Optional<Bytes> before =
                            Optional.ofNullable(leases.get(id)).map(LeaseRecord::encode);
                    Optional<Bytes> after = lease.map(LeaseRecord::encode);
                    if (after.isEmpty()) batch.delete(ColumnFamily.META, key);
                    else batch.put(ColumnFamily.META, key, after.get());
                    digest.replaced(key, before, after);
                });
        attachments.forEach(
                (row, attachment) -> {
                    switch (attachment) {
                        case MADE -> batch.put(ColumnFamily.META, row, Bytes.EMPTY);
                        case ENDED -> batch.delete(ColumnFamily.META, row);
                    }
                });
    }

    /** Called when the store has written the batch. */
    @Override
    public void commit() {
        changed.forEach(
                (id, lease) -> {
                    if (lease.isEmpty()) leases.remove(id);
                    else leases.put(id, lease.get());
                });
        attachments.forEach(this::updateCaches);
        changed.clear();
        begin();
    }

    private void updateCaches(Bytes row, Attachment attachment) {
        if (attachment == Attachment.MADE) empty.markFilled(row);
        long id = LeaseRows.lease(row);
        if (id < TTL_LEASE_ID_MIN) return;
        switch (attachment) {
            case MADE -> ttlKeyCache.put(cacheKey(id), LeaseRows.latest(row), Bytes.EMPTY);
            case ENDED -> ttlKeyCache.remove(cacheKey(id));
        }
    }

    public int committedCount() {
        return leases.size();
    }
}
