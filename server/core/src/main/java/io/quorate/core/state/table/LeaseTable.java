package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.SplitMix64;
import io.quorate.core.access.Owner;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.state.row.EmptyRanges;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The leases and their attached keys. Leases are kept both in memory and in the store; attached
 * keys only in the store. Both are the same on every replica, and are included in snapshots.
 */
public final class LeaseTable extends ExpiringTable<LeaseRecord> {

    /** The value of the row that attaches a key to a lease. */
    private static final Optional<Bytes> ATTACHED = Optional.of(Bytes.EMPTY);

    /**
     * The lowest id of a TTL lease, which belongs to a single key that was put with a time to live.
     * Such a lease ends when its key is deleted or overwritten. Its id is unique, because it
     * contains the log index of the put. A loaded lease is an ordinary one, whatever its id.
     */
    public static final long TTL_LEASE_ID_MIN = Limits.LEASE_ID_MAX + 1;

    /** SplitMix64's increment: 2^64 / golden ratio. It is odd, so the sequence hits every long. */
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /**
     * How long to wait before trying again to delete an ended lease's keys, if a transaction had
     * locked one of them. Changing this value would make replicas diverge.
     */
    private static final long LOCKED_RETRY_NANOS = 250_000_000;

    /**
     * How many lease ids are reserved for each log entry. Each put with a TTL uses one id. An entry
     * always has fewer puts than this, so the ids never run out.
     */
    private static final int TTL_LEASES_PER_ENTRY = 1 << 10;

    private final LeaseExpiryQueue deadlines;

    private final NavigableMap<Bytes, Attachment> attachments = new TreeMap<>();
    private final EmptyRanges empty = new EmptyRanges(ColumnFamily.META);
    private final BatchCost cost;

    /**
     * Caches a lease's only key in the store by the lease's id, so that the end of the lease needs
     * no seek. An empty value says that the lease has no key. Each key with a TTL has a lease of
     * its own, and so do most keys of locks and service registries.
     */
    private final LatestCache onlyKeys;

    /** The leases that clients were granted in the current batch. */
    private final List<Long> granted = new ArrayList<>();

    public interface KeyVisitor {
        /** Receives a key in its stored form. Returns whether to continue. */
        boolean visit(Bytes latest);
    }

    private enum Attachment {
        MADE,
        ENDED
    }

    public LeaseTable(Store store, IncrementalDigest digest, BatchCost cost, LatestCache cache) {
        super(LeaseRows.LEASE, digest);
        this.deadlines = new LeaseExpiryQueue(LastPromotion.of(store).time());
        this.onlyKeys = cache.newSharedCache();
        this.cost = cost;
        load(store, LeaseRecord::decode);
    }

    @Override
    public void begin() {
        super.begin();
        attachments.clear();
        granted.clear();
    }

    @Override
    void moveDeadline(long id, Optional<LeaseRecord> from, Optional<LeaseRecord> to) {
        from.ifPresent(lease -> deadlines.of(id, lease).remove(id, deadlines.deadline(id, lease)));
        to.ifPresent(lease -> deadlines.of(id, lease).add(id, deadlines.deadline(id, lease)));
    }

    /** The earliest expiry time of any lease; empty if there are no leases. */
    public OptionalLong nextDeadline() {
        return deadlines.next();
    }

    /** The ids of the live leases that this owner may see, ascending. Do not call mid-batch. */
    public List<Long> all(Owner owner) {
        return committed.keySet().stream().filter(id -> isLive(id, owner)).sorted().toList();
    }

    public boolean isLive(long id, Owner owner) {
        return live(id, owner).isPresent();
    }

    /** Whether the lease has ended, and still has to be removed. */
    public boolean awaitsRemoval(long id) {
        return find(id).filter(lease -> !lease.isLive()).isPresent();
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

    public Outcome grant(
            Command.GrantLease command, long index, long now, ApplyRules rules, Owner owner) {
        long id = command.lease() == 0 ? chooseId(index, rules) : command.lease();
        if (find(id).isPresent()) return new Outcome.Refused(new Rejection.LeaseExists(id));
        if (!hasCapacityFor(1, rules, owner)) {
            return new Outcome.Refused(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        }
        LeaseRecord lease = LeaseRecord.granted(command.ttlNanos(), now, owner);
        change(id, Optional.of(lease));
        if (id < TTL_LEASE_ID_MIN) granted.add(id);
        return leased(id, lease, now);
    }

    /**
     * Chooses the id of a new lease: the index of its log entry. If a client has already picked
     * that number as a lease id, chooses another free id.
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
     * The internal lease id for a put with a TTL. {@code index} identifies the log entry, and
     * {@code number} counts the earlier puts with a TTL in that entry.
     */
    public static long ttlLeaseId(long index, int number) {
        return TTL_LEASE_ID_MIN + index * TTL_LEASES_PER_ENTRY + number;
    }

    /** The first id from this one on that no lease has. A loaded lease may have any. */
    public long freeIdFrom(long first) {
        long id = first;
        while (find(id).isPresent()) id++;
        return id;
    }

    /** Whether a lease exists, and is the one behind a key's time to live. */
    public boolean isOfKey(long id) {
        return id >= TTL_LEASE_ID_MIN && find(id).filter(lease -> lease.isOfKey(id)).isPresent();
    }

    public boolean isEmpty() {
        return counts.total() == 0;
    }

    /** Stores a lease of a load, or replaces it. Returns why not, if there are too many. */
    public Optional<Rejection> load(LoadStep.SavedLease saved, long now) {
        if (find(saved.id()).isEmpty()
                && counts.total() >= Limits.LEASES_MAX + Limits.RESERVE_FOR_OTHERS)
            return Optional.of(new Rejection.TooManyLeases(Limits.LEASES_MAX));
        change(saved.id(), Optional.of(LeaseRecord.loaded(saved, now)));
        return Optional.empty();
    }

    /** Gives each lease its full time. The batch must not have changed any lease. */
    public void renewAll(long now) {
        committed.forEach((id, lease) -> change(id, Optional.of(lease.renewed(now))));
    }

    /** The lowest id that a key in the store is attached to, and that no lease has. */
    public OptionalLong firstMissing(Store store) {
        try (StoreView view = store.view();
                StoreCursor rows = LeaseRows.allAttached(view)) {
            while (rows.isValid()) {
                long id = id(rows.key());
                if (find(id).isEmpty()) return OptionalLong.of(id);
                rows.seek(LeaseRows.attachedEnd(id));
            }
        }
        return OptionalLong.empty();
    }

    /** Whether this many more leases are allowed. */
    public boolean hasCapacityFor(int more, ApplyRules rules, Owner owner) {
        return more <= 0 || counts.admits(owner.user(), more, Limits.LEASES_MAX, rules);
    }

    /** Creates the private lease of one key that is put with a time to live. */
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

    /** Ends a lease, but postpones deleting its keys, as a transaction has locked one of them. */
    public void postponeRemoval(long id, long now) {
        change(id, find(id).map(lease -> lease.endedUntil(now + LOCKED_RETRY_NANOS)));
    }

    /**
     * Removes a lease that has ended and has no keys left. Also removes the lease that implements
     * one key's TTL, once that key is gone.
     */
    public void remove(long id) {
        if (find(id).isPresent()) change(id, Optional.empty());
    }

    /** The lease with the earliest deadline, if it is due. */
    public Optional<Long> earliestExpired(long now) {
        return deadlines.earliest(now);
    }

    /** The next expired lease to end. Clients' leases come before internal ones for key TTLs. */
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
            if (isOfKey(before)) remove(before);
        }
        if (after != 0) {
            Bytes row = LeaseRows.attached(after, latest);
            attachments.put(row, Attachment.MADE);
            digest.replaced(row, Optional.empty(), ATTACHED);
        }
    }

    /** Visits the row key of each key attached to a lease, until the visitor returns false. */
    public void visit(LeaseKeyReader inStore, long id, KeyVisitor visitor) {
        Bytes from = LeaseRows.attachedBegin(id);
        Bytes to = LeaseRows.attachedEnd(id);
        if (isOfKey(id)) {
            onlyKey(inStore, id, attachments.subMap(from, to)).ifPresent(visitor::visit);
            return;
        }
        NavigableMap<Bytes, Attachment> rows = new TreeMap<>(attachments.subMap(from, to));
        Optional<Bytes> cached =
                id < TTL_LEASE_ID_MIN ? onlyKeys.get(cacheKey(id)) : Optional.empty();
        if (cached.isEmpty()) {
            try (var stored = inStore.of(id, empty, cost)) {
                merge(rows, stored, visitor);
            }
        } else if (cached.get().isEmpty()) {
            merge(rows, Collections.emptyIterator(), visitor);
        } else {
            var row = Map.entry(LeaseRows.attached(id, cached.get()), Bytes.EMPTY);
            merge(rows, List.of(row).iterator(), visitor);
        }
    }

    /** Visits a lease's stored rows as the batch has changed them. Consumes {@code rows}. */
    private static void merge(
            NavigableMap<Bytes, Attachment> rows,
            Iterator<Map.Entry<Bytes, Bytes>> stored,
            KeyVisitor visitor) {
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

    /** The key of a TTL lease. The batch comes first, as an ended lease may have had this id. */
    private Optional<Bytes> onlyKey(
            LeaseKeyReader inStore, long id, Map<Bytes, Attachment> inBatch) {
        for (var row : inBatch.entrySet()) {
            if (row.getValue() == Attachment.MADE)
                return Optional.of(LeaseRows.latest(row.getKey()));
        }
        return onlyKeys.get(cacheKey(id))
                .map(cached -> Bytes.wrap(cached.toArray()))
                .or(() -> inStore.singleKey(id).map(LeaseRows::latest));
    }

    /** The cache key of a lease. The id is scrambled, because consecutive ids hash poorly. */
    private Bytes cacheKey(long id) {
        return key(SplitMix64.mix(id));
    }

    private static Optional<Bytes> next(Iterator<Map.Entry<Bytes, Bytes>> rows) {
        return rows.hasNext() ? Optional.of(rows.next().getKey()) : Optional.empty();
    }

    @Override
    public void write(StoreBatch batch) {
        super.write(batch);
        attachments.forEach((row, attachment) -> {
            switch (attachment) {
                case MADE -> batch.put(ColumnFamily.META, row, Bytes.EMPTY);
                case ENDED -> batch.delete(ColumnFamily.META, row);
            }
        });
    }

    @Override
    public void commit() {
        super.commit();
        for (long id : granted) onlyKeys.put(cacheKey(id), Bytes.EMPTY, Bytes.EMPTY);
        granted.clear();
        attachments.forEach(this::updateCaches);
        attachments.clear();
    }

    private void updateCaches(Bytes row, Attachment attachment) {
        if (attachment == Attachment.MADE) empty.markFilled(row);
        long id = id(row);
        Bytes key = cacheKey(id);
        boolean isOnlyKey =
                attachment == Attachment.MADE
                        && (id >= TTL_LEASE_ID_MIN
                                || onlyKeys.get(key).filter(Bytes::isEmpty).isPresent());
        if (isOnlyKey) onlyKeys.put(key, LeaseRows.latest(row), Bytes.EMPTY);
        else onlyKeys.remove(key);
    }
}
