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
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Deduplicates retried writes. It holds the registered clients, whose changes take effect exactly
 * once, and the outcomes of the changes that they may still repeat (Ongaro's thesis, section 6.3:
 * linearizable semantics by a session for each client). All of it is in rows of the state, so it is
 * the same on every replica, and snapshots contain it.
 *
 * <p>Clients expire by the time of the log alone. The table refuses changes of unknown clients and
 * never registers them by itself, because a change that was applied before its client expired would
 * otherwise be applied again.
 */
public final class ClientTable implements StateTable {

    /**
     * Roughly how many outcomes of expired clients one entry removes. Later entries do the rest.
     */
    private static final int EXPIRED_OUTCOMES_MAX = 4_096;

    /**
     * From cluster version 2 on, an entry stops expiring clients after this many bytes of outcomes.
     * It must read each outcome to update the digest.
     */
    private static final int EXPIRED_BYTES_MAX = 4 << 20;

    /** What to do with a client's change. */
    public sealed interface Verdict {

        /** The change is new. Apply it, and report the outcome to {@link #recordOutcome}. */
        record Execute() implements Verdict {}

        /** Do not apply the change. Respond with this outcome. */
        record Respond(Outcome outcome) implements Verdict {}
    }

    private final NavigableMap<Long, RegisteredClient> clients = new TreeMap<>();
    private final DeadlineQueue due = new DeadlineQueue();
    private final Map<Long, Optional<RegisteredClient>> changed = new LinkedHashMap<>();
    private final Map<Bytes, Optional<Bytes>> outcomes = new LinkedHashMap<>();
    private final Store store;
    private final IncrementalDigest digest;
    private final BatchCost cost;
    private final long firstId;
    private final UserCounts counts = new UserCounts();

    /** The bytes of cached outcomes removed since the current round of client expiry began. */
    private long removedBytes;

    /** Loads the table from a store. The table updates the digest as it changes rows. */
    public ClientTable(Store store, IncrementalDigest digest, BatchCost cost) {
        this.cost = cost;
        this.store = store;
        this.firstId = LastPromotion.of(store).firstId();
        this.digest = digest;
        try (StoreView view = store.view();
                StoreCursor rows =
                        view.cursor(ColumnFamily.META, ClientRows.begin(), ClientRows.end())) {
            for (; rows.isValid(); rows.next()) {
                long id = ClientRows.client(rows.key());
                RegisteredClient client = ClientRows.decode(rows.value());
                clients.put(id, client);
                moved(id, Optional.empty(), Optional.of(client));
            }
        }
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        changed.forEach((id, client) -> moved(id, client, Optional.ofNullable(clients.get(id))));
        changed.clear();
        outcomes.clear();
    }

    /**
     * Updates the deadlines at once, so that each entry sees the effect of the entries before it,
     * in the same batch or not.
     */
    private void change(long id, Optional<RegisteredClient> after) {
        moved(id, find(id), after);
        changed.put(id, after);
    }

    private void moved(
            long id, Optional<RegisteredClient> before, Optional<RegisteredClient> after) {
        before.ifPresent(client -> due.remove(id, client.deadline()));
        after.ifPresent(client -> due.add(id, client.deadline()));
        if (before.isPresent() == after.isPresent()) return;
        before.ifPresent(client -> counts.remove(client.user()));
        after.ifPresent(client -> counts.add(client.user()));
    }

    /** When the first client expires; empty if there is none. */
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
     * Decides whether a client's change is new, a duplicate or invalid. In any case this renews the
     * client's time to live.
     */
    public Verdict deduplicate(Command.Once once, long now, Owner owner) {
        Optional<RegisteredClient> found = find(once.client(), owner);
        if (found.isEmpty()) return refused(new Rejection.UnknownClient(once.client()));
        RegisteredClient client = found.get().renewed(now);
        change(once.client(), Optional.of(client));
        long sequence = once.sequence();
        if (sequence < client.lowest()) {
            return refused(new Rejection.AlreadyAcknowledged(client.lowest()));
        }
        Optional<ClientRows.CachedOutcome> cachedOutcome = cachedOutcome(once.client(), sequence);
        if (cachedOutcome.isPresent()) return cachedResponse(once, cachedOutcome.get(), owner);
        if (client.order() == Command.Order.BY_SEQUENCE && sequence != client.last() + 1) {
            return refused(new Rejection.SequenceSkipped(client.last() + 1));
        }
        long lowest = Math.max(client.lowest(), once.lowestUnanswered());
        return sequence - lowest >= Limits.UNANSWERED_MAX
                ? refused(new Rejection.TooManyUnacknowledged(Limits.UNANSWERED_MAX))
                : new Verdict.Execute();
    }

    /** The cached outcome of this exact change, if it ran before. Has no side effects. */
    public Optional<Outcome> earlierOutcome(Command.Once once, Owner owner) {
        return find(once.client(), owner)
                .flatMap(_ -> cachedOutcome(once.client(), once.sequence()))
                .filter(cached -> owner.sees(cached.user()))
                .filter(cached -> cached.fingerprint() == fingerprint(once.change()))
                .map(cached -> OutcomeCodec.decode(cached.outcome()));
    }

    private static Verdict refused(Rejection objection) {
        return new Verdict.Respond(new Outcome.Refused(objection));
    }

    /**
     * Responds to a duplicate. Also checks the user, because a client registered before
     * authentication is shared by all users, and a fingerprint can be forged.
     */
    private static Verdict cachedResponse(
            Command.Once once, ClientRows.CachedOutcome cachedOutcome, Owner owner) {
        if (!owner.sees(cachedOutcome.user()))
            return refused(new Rejection.UnknownClient(once.client()));
        return cachedOutcome.fingerprint() == fingerprint(once.change())
                ? new Verdict.Respond(OutcomeCodec.decode(cachedOutcome.outcome()))
                : refused(new Rejection.SequenceReused(once.sequence()));
    }

    /** Records the outcome of a client's change, which was applied or refused. */
    public void recordOutcome(Command.Once once, Outcome outcome, Owner owner) {
        RegisteredClient before = find(once.client()).orElseThrow();
        RegisteredClient after = before.afterWrite(once.sequence(), once.lowestUnanswered());
        removeOutcomes(once.client(), before, after.lowest());
        var cachedOutcome =
                new ClientRows.CachedOutcome(
                        fingerprint(once.change()),
                        owner.user() == before.user() ? 0 : owner.user(),
                        encodeForCache(outcome));
        outcomes.put(
                ClientRows.outcomeKey(once.client(), once.sequence()),
                Optional.of(ClientRows.encode(cachedOutcome)));
        change(once.client(), Optional.of(after));
    }

    /**
     * Replaces the cached outcome of a cross-group transaction with its final one, unless the
     * cached outcome was already removed.
     */
    public void replaceOutcome(long client, long sequence, Outcome outcome) {
        Optional<ClientRows.CachedOutcome> begun = cachedOutcome(client, sequence);
        if (begun.isEmpty()) return;
        Bytes key = ClientRows.outcomeKey(client, sequence);
        removeOutcome(key);
        var ended =
                new ClientRows.CachedOutcome(
                        begun.get().fingerprint(), begun.get().user(), encodeForCache(outcome));
        outcomes.put(key, Optional.of(ClientRows.encode(ended)));
    }

    /**
     * Removes the outcomes below a sequence number. No outcome is above the client's last number,
     * and {@link #deduplicate} keeps that number close to the lowest one. So the work depends on
     * the number of outcomes, and not on how far the client's numbers jump.
     *
     * @return the greatest number of outcomes that this can have removed
     */
    private int removeOutcomes(long id, RegisteredClient client, long below) {
        long end = Math.min(below, client.last() + 1);
        for (long sequence = client.lowest(); sequence < end; sequence++) {
            removeOutcome(ClientRows.outcomeKey(id, sequence));
        }
        return (int) Math.max(0, end - client.lowest());
    }

    private void removeOutcome(Bytes key) {
        Optional<Bytes> inBatch = outcomes.put(key, Optional.empty());
        Optional<Bytes> cachedOutcome =
                inBatch == null ? store.get(ColumnFamily.META, key) : inBatch;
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

    /** Removes a client. Returns the greatest number of outcomes that this can have removed. */
    private int remove(long id, RegisteredClient client) {
        int removedOutcomes = removeOutcomes(id, client, Long.MAX_VALUE);
        change(id, Optional.empty());

        return removedOutcomes;
    }

    private Optional<RegisteredClient> find(long id, Owner owner) {
        return find(id).filter(client -> id >= firstId && owner.sees(client.user()));
    }

    private Optional<RegisteredClient> find(long id) {
        Optional<RegisteredClient> inBatch = changed.get(id);
        return inBatch == null ? Optional.ofNullable(clients.get(id)) : inBatch;
    }

    private Optional<ClientRows.CachedOutcome> cachedOutcome(long id, long sequence) {
        Bytes key = ClientRows.outcomeKey(id, sequence);
        Optional<Bytes> inBatch = outcomes.get(key);
        Optional<Bytes> cachedOutcome =
                inBatch == null ? store.get(ColumnFamily.META, key) : inBatch;
        cost.countRow(cachedOutcome.map(Bytes::size).orElse(0));
        return cachedOutcome.map(ClientRows::decodeOutcome);
    }

    /** Writes the changes of the batch: one row for each client, however often it was renewed. */
    @Override
    public void write(StoreBatch batch) {
        changed.forEach(
                (id, client) -> {
                    Bytes key = ClientRows.key(id);
                    Optional<Bytes> before =
                            Optional.ofNullable(clients.get(id)).map(ClientRows::encode);
                    Optional<Bytes> after = client.map(ClientRows::encode);
                    if (after.isEmpty()) batch.delete(ColumnFamily.META, key);
                    else batch.put(ColumnFamily.META, key, after.get());
                    digest.replaced(key, before, after);
                });
        outcomes.forEach(
                (key, cachedOutcome) -> {
                    if (cachedOutcome.isEmpty()) {
                        batch.delete(ColumnFamily.META, key);
                    } else {
                        digest.replaced(key, Optional.empty(), cachedOutcome);
                        batch.put(ColumnFamily.META, key, cachedOutcome.get());
                    }
                });
    }

    /** Called when the store has written the batch. */
    @Override
    public void commit() {
        changed.forEach(
                (id, client) -> {
                    if (client.isEmpty()) clients.remove(id);
                    else clients.put(id, client.get());
                });
        begin();
    }

    /** How many clients a user owns. */
    public int countOf(long user) {
        return counts.of(user);
    }

    public int committedCount() {
        return clients.size();
    }
}
