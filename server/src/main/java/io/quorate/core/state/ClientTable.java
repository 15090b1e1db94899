package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.Rules;
import io.quorate.core.store.Family;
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
 * Deduplicates retried writes. It holds the registered clients, whose changes take effect exactly once, and the outcomes of the changes that they may still repeat (Ongaro's thesis, section 6.3: linearizable semantics by a session for
 * each client). All of it is in rows of the state, so it is the same on every replica, and
 * snapshots contain it.
 *
 * <p>Clients expire by the time of the log alone. The table refuses changes of unknown clients and
 * never registers them by itself, because a change that was applied before its client expired would
 * otherwise be applied again.
 */
final class ClientTable implements StateTable {

    /**
     * How many outcomes of expired clients one entry removes, about. Later entries remove the rest.
     */
    private static final int EXPIRED_OUTCOMES_MAX = 4_096;

    /**
     * From cluster version 2 on, an entry removes no further client once it has removed outcomes of
     * this size. It has to read them, because the digest counts them.
     */
    private static final int EXPIRED_BYTES_MAX = 4 << 20;

    /** What to do with a client's change. */
    sealed interface Verdict {

        /** The change is new. Apply it, and report the outcome to {@link #did}. */
        record Do() implements Verdict {}

        /** Do not apply the change. Respond with this outcome. */
        record Answer(Outcome outcome) implements Verdict {}
    }

    private final NavigableMap<Long, Client> clients = new TreeMap<>();
    private final Deadlines due = new Deadlines();
    private final Map<Long, Optional<Client>> changed = new LinkedHashMap<>();
    private final Map<Bytes, Optional<Bytes>> outcomes = new LinkedHashMap<>();
    private final Store store;
    private final LiveDigest digest;
    private final BatchWork work;
    private int count;

    /** The size of the outcomes that were removed since an entry last began to expire clients. */
    private long removedBytes;

    /** Creates the table of a store. The digest counts the rows that the table changes. */
    ClientTable(Store store, LiveDigest digest, BatchWork work) {
        this.work = work;
        this.store = store;
        this.digest = digest;
        try (StoreView view = store.view();
                StoreCursor rows = view.cursor(Family.META, ClientRows.begin(), ClientRows.end())) {
            for (; rows.isValid(); rows.next()) {
                long id = ClientRows.client(rows.key());
                Client client = ClientRows.decode(rows.value());
                clients.put(id, client);
                due.add(id, client.deadline());
            }
        }
        count = clients.size();
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        changed.forEach((id, client) -> moved(id, client, Optional.ofNullable(clients.get(id))));
        changed.clear();
        outcomes.clear();
        count = clients.size();
    }

    /**
     * Updates the deadlines at once, so that each entry sees the effect of the entries before it,
     * in the same batch or not.
     */
    private void change(long id, Optional<Client> after) {
        moved(id, find(id), after);
        changed.put(id, after);
    }

    private void moved(long id, Optional<Client> before, Optional<Client> after) {
        before.ifPresent(client -> due.remove(id, client.deadline()));
        after.ifPresent(client -> due.add(id, client.deadline()));
    }

    /** When the first client expires; empty if there is none. */
    OptionalLong nextDeadline() {
        return due.next();
    }

    Outcome register(Command.RegisterClient command, long id, long now) {
        if (count >= Limits.CLIENTS_MAX) {
            return new Outcome.Refused(new Objection.TooManyClients(Limits.CLIENTS_MAX));
        }
        count++;
        change(id, Optional.of(Client.registered(command, now)));
        return new Outcome.Registered(id);
    }

    Outcome keep(long id, long now) {
        Optional<Client> client = find(id);
        if (client.isEmpty()) return new Outcome.Refused(new Objection.UnknownClient(id));
        change(id, Optional.of(client.get().heardOf(now)));
        return new Outcome.Nothing();
    }

    Outcome forget(long id) {
        Optional<Client> client = find(id);
        if (client.isEmpty()) return new Outcome.Refused(new Objection.UnknownClient(id));
        remove(id, client.get());
        return new Outcome.Nothing();
    }

    /**
     * Decides whether a client's change is new, a duplicate or invalid. In any case this renews the client's time to live.
     */
    Verdict judge(Command.Once once, long now) {
        Optional<Client> found = find(once.client());
        if (found.isEmpty()) return refused(new Objection.UnknownClient(once.client()));
        Client client = found.get().heardOf(now);
        change(once.client(), Optional.of(client));
        long sequence = once.sequence();
        if (sequence < client.lowest()) {
            return refused(new Objection.AlreadyAnswered(client.lowest()));
        }
        Optional<ClientRows.Kept> kept = kept(once.client(), sequence);
        if (kept.isPresent()) return again(once, kept.get());
        if (client.order() == Command.Order.BY_SEQUENCE && sequence != client.last() + 1) {
            return refused(new Objection.SequenceSkipped(client.last() + 1));
        }
        long lowest = Math.max(client.lowest(), once.lowestUnanswered());
        return sequence - lowest >= Limits.UNANSWERED_MAX
                ? refused(new Objection.TooManyUnanswered(Limits.UNANSWERED_MAX))
                : new Verdict.Do();
    }

    private static Verdict refused(Objection objection) {
        return new Verdict.Answer(new Outcome.Refused(objection));
    }

    private static Verdict again(Command.Once once, ClientRows.Kept kept) {
        return kept.fingerprint() == fingerprint(once.change())
                ? new Verdict.Answer(OutcomeCodec.decode(kept.outcome()))
                : refused(new Objection.OtherChange(once.sequence()));
    }

    /** Records the outcome of a client's change, which was applied or refused. */
    void did(Command.Once once, Outcome outcome) {
        Client before = find(once.client()).orElseThrow();
        Client after = before.did(once.sequence(), once.lowestUnanswered());
        forgetOutcomes(once.client(), before, after.lowest());
        var kept = new ClientRows.Kept(fingerprint(once.change()), keptForm(outcome));
        outcomes.put(
                ClientRows.outcomeKey(once.client(), once.sequence()),
                Optional.of(ClientRows.encode(kept)));
        change(once.client(), Optional.of(after));
    }

    /**
     * Removes the outcomes below a sequence number. No outcome is above the client's last number,
     * and {@link #judge} keeps that number close to the lowest one. So the work depends on the
     * number of outcomes, and not on how far the client's numbers jump.
     *
     * @return the greatest number of outcomes that this can have removed
     */
    private int forgetOutcomes(long id, Client client, long below) {
        long end = Math.min(below, client.last() + 1);
        for (long sequence = client.lowest(); sequence < end; sequence++) {
            forgetOutcome(ClientRows.outcomeKey(id, sequence));
        }
        return (int) Math.max(0, end - client.lowest());
    }

    private void forgetOutcome(Bytes key) {
        Optional<Bytes> inBatch = outcomes.put(key, Optional.empty());
        Optional<Bytes> kept = inBatch == null ? store.get(Family.META, key) : inBatch;
        if (inBatch == null) digest.replaced(key, kept, Optional.empty());
        int size = kept.map(Bytes::size).orElse(0);
        work.look(size);
        removedBytes += size;
    }

    private static Bytes keptForm(Outcome outcome) {
        Bytes encoded = OutcomeCodec.encode(outcome);
        return encoded.size() <= Limits.OUTCOME_BYTES_MAX
                ? encoded
                : OutcomeCodec.encode(new Outcome.Refused(new Objection.AnswerNotKept()));
    }

    /** Distinguishes different changes that a client sends under the same sequence number. */
    private static long fingerprint(Bytes change) {
        var crc = new CRC32C();
        crc.update(change.array(), change.arrayOffset(), change.size());
        return crc.getValue() << Integer.SIZE | change.size();
    }

    /** Removes expired clients, or some of them if there are many. */
    void expire(long now, Rules rules) {
        long bytesMax = rules == Rules.OF_VERSION_1 ? Long.MAX_VALUE : EXPIRED_BYTES_MAX;
        int removed = 0;
        removedBytes = 0;
        while (removed <= EXPIRED_OUTCOMES_MAX && removedBytes < bytesMax) {
            Optional<Deadlines.Due> next = due.first(now);
            if (next.isEmpty()) return;
            long id = next.get().id();
            removed += 1 + remove(id, find(id).orElseThrow());
        }
    }

    /** Removes a client. Returns the greatest number of outcomes that this can have removed. */
    private int remove(long id, Client client) {
        int forgotten = forgetOutcomes(id, client, Long.MAX_VALUE);
        change(id, Optional.empty());
        count--;
        return forgotten;
    }

    private Optional<Client> find(long id) {
        Optional<Client> inBatch = changed.get(id);
        return inBatch == null ? Optional.ofNullable(clients.get(id)) : inBatch;
    }

    private Optional<ClientRows.Kept> kept(long id, long sequence) {
        Bytes key = ClientRows.outcomeKey(id, sequence);
        Optional<Bytes> inBatch = outcomes.get(key);
        Optional<Bytes> kept = inBatch == null ? store.get(Family.META, key) : inBatch;
        work.look(kept.map(Bytes::size).orElse(0));
        return kept.map(ClientRows::decodeKept);
    }

    /**
     * Writes the changes of the batch: one row for each client, however often it was renewed.
     */
    @Override
    public void write(StoreBatch batch) {
        changed.forEach(
                (id, client) -> {
                    Bytes key = ClientRows.key(id);
                    Optional<Bytes> before =
                            Optional.ofNullable(clients.get(id)).map(ClientRows::encode);
                    Optional<Bytes> after = client.map(ClientRows::encode);
                    if (after.isEmpty()) batch.delete(Family.META, key);
                    else batch.put(Family.META, key, after.get());
                    digest.replaced(key, before, after);
                });
        outcomes.forEach(
                (key, kept) -> {
                    if (kept.isEmpty()) {
                        batch.delete(Family.META, key);
                    } else {
                        digest.replaced(key, Optional.empty(), kept);
                        batch.put(Family.META, key, kept.get());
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

    int committedCount() {
        return clients.size();
    }
}
