package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.BatchCost;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Deduplicates retried writes. The table holds the registered clients, whose writes take effect
 * exactly once. It also holds the outcome of each write that a client may still retry. These are
 * the client sessions of Ongaro's thesis, section 6.3, which give linearizable semantics. The table
 * is part of the replicated state, so it is the same on every replica, and snapshots contain it.
 *
 * <p>Clients expire only by the timestamps in the log. The table refuses writes of unknown clients,
 * and never registers a client by itself. Otherwise an expired client could retry a write that was
 * already applied, and the write would be applied twice.
 */
public final class ClientTable extends ExpiringTable<RegisteredClient> {

    /** The first letter of the keys of clients' rows in the store's metadata. */
    public static final char CLIENT = 'c';

    /** The first letter of the keys of cached outcomes in the store's metadata. */
    public static final char OUTCOME = 'o';

    /** About how many cached outcomes of expired clients one log entry removes. */
    private static final int EXPIRED_OUTCOMES_MAX = 4_096;

    /**
     * A log entry stops expiring clients once it has removed this many bytes of their cached
     * outcomes. The limit exists because each removed outcome must be read from the store to update
     * the state hash. It applies from cluster version 2 on.
     */
    private static final int EXPIRED_BYTES_MAX = 4 << 20;

    private final DeadlineQueue due = new DeadlineQueue();

    private final Map<Bytes, Optional<Bytes>> outcomes = new LinkedHashMap<>();
    private final Store store;

    private final BatchCost cost;
    private final long firstId;

    /** The bytes of cached outcomes removed since {@link #expire} last began. */
    private long removedBytes;

    public ClientTable(Store store, IncrementalDigest digest, BatchCost cost) {
        super(CLIENT, digest);
        this.cost = cost;
        this.store = store;
        this.firstId = LastPromotion.of(store).firstId();
        load(store, RegisteredClient::decode);
    }

    @Override
    public void begin() {
        super.begin();
        outcomes.clear();
    }

    @Override
    void moveDeadline(long id, Optional<RegisteredClient> from, Optional<RegisteredClient> to) {
        from.ifPresent(client -> due.remove(id, client.deadline()));
        to.ifPresent(client -> due.add(id, client.deadline()));
    }

    /** The earliest time at which a client's registration expires; empty if there are none. */
    public OptionalLong nextDeadline() {
        return due.next();
    }

    public Outcome register(
            Command.RegisterClient command, long id, long now, ApplyRules rules, Owner owner) {
        if (!counts.admits(owner.user(), 1, Limits.CLIENTS_MAX, rules)) {
            return new Outcome.Refused(new Rejection.TooManyClients(Limits.CLIENTS_MAX));
        }

        change(id, Optional.of(RegisteredClient.registered(command, now, owner)));
        return new Outcome.Registered(id);
    }

    public Outcome keepAlive(long id, long now, Owner owner) {
        Optional<RegisteredClient> client = find(id, owner);
        if (client.isEmpty()) return new Outcome.Refused(new Rejection.UnknownClient(id));
        change(id, Optional.of(client.get().renewed(now)));
        return new Outcome.Nothing();
    }

    public Outcome unregister(long id, Owner owner) {
        Optional<RegisteredClient> client = find(id, owner);
        if (client.isEmpty()) return new Outcome.Refused(new Rejection.UnknownClient(id));
        remove(id, client.get());
        return new Outcome.Nothing();
    }

    /**
     * Checks whether a client's write is new, and renews the client's time to live. Returns the
     * response to a duplicate or invalid write. Returns empty for a new one, which the caller
     * applies and passes to {@link #recordOutcome}.
     */
    public Optional<Outcome> deduplicate(Command.Once once, long now, Owner owner) {
        Optional<RegisteredClient> found = find(once.client(), owner);
        if (found.isEmpty()) return refused(new Rejection.UnknownClient(once.client()));
        RegisteredClient client = found.get().renewed(now);
        change(once.client(), Optional.of(client));
        long sequence = once.sequence();
        if (sequence < client.lowest()) {
            return refused(new Rejection.AlreadyAcknowledged(client.lowest()));
        }
        Optional<CachedOutcome> cachedOutcome = cachedOutcome(once.client(), sequence);
        if (cachedOutcome.isPresent()) return cachedResponse(once, cachedOutcome.get(), owner);
        if (client.order() == Command.Order.BY_SEQUENCE && sequence != client.last() + 1) {
            return refused(new Rejection.SequenceSkipped(client.last() + 1));
        }
        long lowest = Math.max(client.lowest(), once.lowestUnanswered());
        return sequence - lowest >= Limits.UNANSWERED_MAX
                ? refused(new Rejection.TooManyUnacknowledged(Limits.UNANSWERED_MAX))
                : Optional.empty();
    }

    /** The cached outcome of this exact change, if it ran before. Has no side effects. */
    public Optional<Outcome> earlierOutcome(Command.Once once, Owner owner) {
        return find(once.client(), owner)
                .flatMap(_ -> cachedOutcome(once.client(), once.sequence()))
                .filter(cached -> owner.sees(cached.user()))
                .filter(cached -> cached.fingerprint() == fingerprint(once.change()))
                .map(cached -> OutcomeCodec.decode(cached.outcome()));
    }

    private static Optional<Outcome> refused(Rejection why) {
        return Optional.of(new Outcome.Refused(why));
    }

    /**
     * Answers a retried write from its cached outcome. The retry must have the same hash and come
     * from the same user. The hash alone is not enough: it can be forged, and a client id
     * registered while authentication was off is shared by all users.
     */
    private static Optional<Outcome> cachedResponse(
            Command.Once once, CachedOutcome cachedOutcome, Owner owner) {
        if (!owner.sees(cachedOutcome.user()))
            return refused(new Rejection.UnknownClient(once.client()));
        return cachedOutcome.fingerprint() == fingerprint(once.change())
                ? Optional.of(OutcomeCodec.decode(cachedOutcome.outcome()))
                : refused(new Rejection.SequenceReused(once.sequence()));
    }

    /** Records the outcome of a client's write, whether the write was applied or refused. */
    public void recordOutcome(Command.Once once, Outcome outcome, Owner owner) {
        RegisteredClient before = find(once.client()).orElseThrow();
        RegisteredClient after = before.afterWrite(once.sequence(), once.lowestUnanswered());
        removeOutcomes(once.client(), before, after.lowest());
        long user = owner.user() == before.user() ? 0 : owner.user();
        var cached = new CachedOutcome(fingerprint(once.change()), user, encodeForCache(outcome));
        outcomes.put(
                CachedOutcome.key(once.client(), once.sequence()), Optional.of(cached.encode()));
        change(once.client(), Optional.of(after));
    }

    /**
     * Replaces the cached outcome of a cross-group transaction with its final one, unless the
     * cached outcome was already removed.
     */
    public void replaceOutcome(long client, long sequence, Outcome outcome) {
        Optional<CachedOutcome> begun = cachedOutcome(client, sequence);
        if (begun.isEmpty()) return;
        Bytes key = CachedOutcome.key(client, sequence);
        removeOutcome(key);
        var ended =
                new CachedOutcome(
                        begun.get().fingerprint(), begun.get().user(), encodeForCache(outcome));
        outcomes.put(key, Optional.of(ended.encode()));
    }

    /**
     * Removes a client's cached outcomes below a sequence number. A huge {@code below} costs no
     * extra work: the loop stops at the client's last write, and {@link #deduplicate} limits how
     * far that write can be ahead of the oldest cached outcome.
     *
     * @return an upper bound on the number of removed outcomes
     */
    private int removeOutcomes(long id, RegisteredClient client, long below) {
        long end = Math.min(below, client.last() + 1);
        for (long sequence = client.lowest(); sequence < end; sequence++) {
            removeOutcome(CachedOutcome.key(id, sequence));
        }
        return (int) Math.max(0, end - client.lowest());
    }

    private void removeOutcome(Bytes key) {
        Optional<Bytes> inBatch = outcomes.put(key, Optional.empty());
        Optional<Bytes> cachedOutcome = inBatch == null ? store.meta(key) : inBatch;
        if (inBatch == null) digest.replaced(key, cachedOutcome, Optional.empty());
        int size = cachedOutcome.map(Bytes::size).orElse(0);
        cost.countRow(size);
        removedBytes += size;
    }

    private static Bytes encodeForCache(Outcome outcome) {
        Bytes encoded = OutcomeCodec.encode(outcome);
        return encoded.size() <= Limits.OUTCOME_BYTES_MAX
                ? encoded
                : OutcomeCodec.encode(OutcomeCodec.cacheable(outcome));
    }

    /** Distinguishes different changes that a client sends under the same sequence number. */
    private static long fingerprint(Bytes change) {
        var crc = new CRC32C();
        crc.update(change.array(), change.arrayOffset(), change.size());
        return crc.getValue() << Integer.SIZE | change.size();
    }

    /** Removes expired clients, or some of them if there are many. */
    public void expire(long now, ApplyRules rules) {
        long bytesMax = rules == ApplyRules.OF_VERSION_1 ? Long.MAX_VALUE : EXPIRED_BYTES_MAX;
        int removed = 0;
        removedBytes = 0;
        while (removed <= EXPIRED_OUTCOMES_MAX && removedBytes < bytesMax) {
            Optional<DeadlineQueue.Due> next = due.first(now);
            if (next.isEmpty()) return;
            long id = next.get().id();
            removed += 1 + remove(id, find(id).orElseThrow());
        }
    }

    /** Removes a client and its cached outcomes. Returns an upper bound on the outcomes removed. */
    private int remove(long id, RegisteredClient client) {
        int removedOutcomes = removeOutcomes(id, client, Long.MAX_VALUE);
        change(id, Optional.empty());
        return removedOutcomes;
    }

    private Optional<RegisteredClient> find(long id, Owner owner) {
        return find(id).filter(client -> id >= firstId && owner.sees(client.user()));
    }

    private Optional<CachedOutcome> cachedOutcome(long id, long sequence) {
        Bytes key = CachedOutcome.key(id, sequence);
        Optional<Bytes> inBatch = outcomes.get(key);
        Optional<Bytes> cachedOutcome = inBatch == null ? store.meta(key) : inBatch;
        cost.countRow(cachedOutcome.map(Bytes::size).orElse(0));
        return cachedOutcome.map(CachedOutcome::decode);
    }

    @Override
    public void write(StoreBatch batch) {
        super.write(batch);
        for (var outcome : outcomes.entrySet()) {
            // Only add the new row to the digest. Any old row was subtracted in removeOutcome.
            digest.replaced(outcome.getKey(), Optional.empty(), outcome.getValue());
            batch.set(ColumnFamily.META, outcome.getKey(), outcome.getValue());
        }
    }

    @Override
    public void commit() {
        super.commit();
        outcomes.clear();
    }
}
