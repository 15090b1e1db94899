package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rules;
import io.quorate.core.store.Family;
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
final class LeaseTable implements StateTable {

    /** The value of the row that attaches a key to a lease. */
    private static final Optional<Bytes> ATTACHED = Optional.of(Bytes.EMPTY);

    /**
     * Leases from this id on belong to a single key each, which was put with a time to live. The
     * put creates the lease, and it ends with the key or with the key's next put. The id contains
     * the entry's index, so no id comes twice.
     */
    static final long OF_ONE_KEY_MIN = Limits.LEASE_ID_MAX + 1;

    /**
     * The odd number nearest to 2^64 divided by the golden ratio. Multiples of it visit all
     * numbers.
     */
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    /** More than the puts that one entry can hold. */
    private static final int OF_ONE_ENTRY = 1 << 10;

    private final LiveDigest digest;
    private final Map<Long, Lease> leases = new LinkedHashMap<>();
    private final LeaseDeadlines deadlines = new LeaseDeadlines();
    private final Map<Long, Optional<Lease>> changed = new LinkedHashMap<>();
    private final NavigableMap<Bytes, Attachment> attachments = new TreeMap<>();
    private final EmptyStretches empty = new EmptyStretches(Family.META);
    private final BatchWork work;

    /** The key of each recent lease with a single key. To find it in the store costs a seek. */
    private final LatestCache onlyKeys;

    private int count;

    private enum Attachment {
        MADE,
        ENDED
    }

    /** Creates the table of a store. The digest counts the rows that the table changes. */
    LeaseTable(Store store, LiveDigest digest, BatchWork work, LatestCache cache) {
        this.onlyKeys = cache.another();
        this.digest = digest;
        this.work = work;
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(Family.META, LeaseRows.begin(), LeaseRows.end())) {
            for (; rows.isValid(); rows.next()) {
                long id = LeaseRows.lease(rows.key());
                Lease lease = Lease.decode(rows.value());
                leases.put(id, lease);
                deadlines.add(id, lease);
            }
        }
        count = leases.size();
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        changed.forEach((id, lease) -> moved(id, lease, Optional.ofNullable(leases.get(id))));
        changed.clear();
        attachments.clear();
        count = leases.size();
    }

    /**
     * Updates the deadlines at once, so that each entry sees the effect of the entries before it,
     * in the same batch or not.
     */
    private void change(long id, Optional<Lease> after) {
        moved(id, find(id), after);
        changed.put(id, after);
    }

    private void moved(long id, Optional<Lease> before, Optional<Lease> after) {
        before.ifPresent(lease -> deadlines.remove(id, lease));
        after.ifPresent(lease -> deadlines.add(id, lease));
    }

    /** When the first lease ends; empty if there is none. */
    OptionalLong nextDeadline() {
        return deadlines.next();
    }

    /** The leases that have not ended, ascending. Not to be called during a batch. */
    List<Long> all() {
        List<Long> all = new ArrayList<>();
        leases.forEach(
                (id, lease) -> {
                    if (lease.isLive()) all.add(id);
                });
        Collections.sort(all);
        return all;
    }

    boolean isLive(long id) {
        return live(id).isPresent();
    }

    private Optional<Lease> live(long id) {
        return find(id).filter(Lease::isLive);
    }

    private Optional<Lease> find(long id) {
        Optional<Lease> inBatch = changed.get(id);
        return inBatch == null ? Optional.ofNullable(leases.get(id)) : inBatch;
    }

    Outcome grant(Command.GrantLease command, long index, long now, Rules rules) {
        long id = command.lease() == 0 ? drawn(index, rules) : command.lease();
        if (find(id).isPresent()) return new Outcome.Refused(new Objection.LeaseExists(id));
        if (count >= Limits.LEASES_MAX) {
            return new Outcome.Refused(new Objection.TooManyLeases(Limits.LEASES_MAX));
        }
        count++;
        Lease lease = Lease.granted(command.ttlNanos(), now);
        change(id, Optional.of(lease));
        return leased(id, lease, now);
    }

    /**
     * Chooses the id of a new lease: the entry's index, or another free one if a client has already
     * chosen that index.
     */
    private long drawn(long index, Rules rules) {
        long id = index;
        long seed = index;
        while (rules != Rules.OF_VERSION_1 && (id == 0 || find(id).isPresent())) {
            seed += GOLDEN_GAMMA;
            id = mix(seed) & (OF_ONE_KEY_MIN - 1);
        }
        return id;
    }

    /**
     * The finalizer of SplitMix64 (Steele, Lea and Flood, 2014), which gives a different result for
     * each seed.
     */
    private static long mix(long seed) {
        long z = (seed ^ (seed >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /**
     * The id of the lease for a key with a time to live. The number is that of the put within the
     * entry.
     */
    static long ofOneKey(long index, int number) {
        return OF_ONE_KEY_MIN + index * OF_ONE_ENTRY + number;
    }

    /** Whether this many more leases are allowed. */
    boolean hasRoomFor(int more) {
        return more <= 0 || count + more <= Limits.LEASES_MAX;
    }

    /** Creates the lease of a single key. */
    void grantOfOneKey(long id, long ttlNanos, long now) {
        count++;
        change(id, Optional.of(Lease.granted(ttlNanos, now)));
    }

    Outcome keep(long id, long now) {
        Optional<Lease> lease = live(id).map(found -> found.kept(now));
        if (lease.isEmpty()) return unknown(id);
        change(id, lease);
        return leased(id, lease.get(), now);
    }

    Outcome look(long id, long now) {
        return live(id).map(lease -> leased(id, lease, now)).orElseGet(() -> unknown(id));
    }

    private static Outcome leased(long id, Lease lease, long now) {
        return new Outcome.Leased(id, lease.ttlNanos(), Math.max(0, lease.deadline() - now));
    }

    static Outcome unknown(long id) {
        return new Outcome.Refused(new Objection.UnknownLease(id));
    }

    /** Ends a lease. From here on no key can be attached to it, and its keys will be removed. */
    void end(long id) {
        change(id, find(id).map(Lease::ended));
    }

    /**
     * Removes a lease that has ended and has no keys any more, or the lease of a single key that is
     * gone.
     */
    void remove(long id) {
        if (find(id).isEmpty()) return;
        change(id, Optional.empty());
        count--;
    }

    /** The lease with the earliest deadline, if it is due. */
    Optional<Long> due(long now) {
        return deadlines.earliest(now);
    }

    /** The due lease that should end next. Leases that clients hold come first. */
    Optional<Long> mostUrgent(long now) {
        return deadlines.mostUrgent(now);
    }

    /** Attaches a key to another lease; 0 stands for none. */
    void moved(Bytes latest, long before, long after) {
        if (before == after) return;
        if (before != 0) {
            Bytes row = LeaseRows.attached(before, latest);
            attachments.put(row, Attachment.ENDED);
            digest.replaced(row, ATTACHED, Optional.empty());
            if (before >= OF_ONE_KEY_MIN) remove(before);
        }
        if (after != 0) {
            Bytes row = LeaseRows.attached(after, latest);
            attachments.put(row, Attachment.MADE);
            digest.replaced(row, Optional.empty(), ATTACHED);
        }
    }

    /** Visits the keys that are attached to a lease, as rows in LATEST, until the visitor stops. */
    void visit(StoredAttachments inStore, long id, KeyVisitor visitor) {
        Optional<Bytes> cached =
                id >= OF_ONE_KEY_MIN ? onlyKeys.get(inCache(id)) : Optional.empty();
        if (cached.isPresent()) {
            visitor.visit(Bytes.wrap(cached.get().toArray()));
            return;
        }
        Bytes from = LeaseRows.attachedBegin(id);
        Bytes to = LeaseRows.attachedEnd(id);
        NavigableMap<Bytes, Attachment> rows = new TreeMap<>(attachments.subMap(from, to));
        if (id >= OF_ONE_KEY_MIN) {
            Optional<Bytes> only = rows.isEmpty() ? inStore.only(id) : Optional.of(rows.firstKey());
            only.map(LeaseRows::latest).ifPresent(visitor::visit);
            return;
        }
        try (var stored = inStore.of(id, empty, work)) {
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

    /** Mixed, because consecutive ids have few different hashes. */
    private static Bytes inCache(long id) {
        return LeaseRows.key(mix(id));
    }

    private static Optional<Bytes> next(StoredRows<Bytes> rows) {
        return rows.hasNext() ? Optional.of(rows.next().getKey()) : Optional.empty();
    }

    /** Receives attached keys. */
    interface KeyVisitor {
        /** Receives a key, as its row in LATEST. Returns whether to continue. */
        boolean visit(Bytes latest);
    }

    /** Writes what the batch changed. */
    @Override
    public void write(StoreBatch batch) {
        changed.forEach(
                (id, lease) -> {
                    Bytes key = LeaseRows.key(id);
                    Optional<Bytes> before = Optional.ofNullable(leases.get(id)).map(Lease::encode);
                    Optional<Bytes> after = lease.map(Lease::encode);
                    if (after.isEmpty()) batch.delete(Family.META, key);
                    else batch.put(Family.META, key, after.get());
                    digest.replaced(key, before, after);
                });
        attachments.forEach(
                (row, attachment) -> {
                    switch (attachment) {
                        case MADE -> batch.put(Family.META, row, Bytes.EMPTY);
                        case ENDED -> batch.delete(Family.META, row);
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
        attachments.forEach(this::remember);
        changed.clear();
        begin();
    }

    private void remember(Bytes row, Attachment attachment) {
        if (attachment == Attachment.MADE) empty.filled(row);
        long id = LeaseRows.lease(row);
        if (id < OF_ONE_KEY_MIN) return;
        switch (attachment) {
            case MADE -> onlyKeys.put(inCache(id), LeaseRows.latest(row), Bytes.EMPTY);
            case ENDED -> onlyKeys.remove(inCache(id));
        }
    }

    int committedCount() {
        return leases.size();
    }
}
