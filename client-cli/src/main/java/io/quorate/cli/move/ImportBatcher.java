package io.quorate.cli.move;

import io.quorate.cli.base.RingWrites;
import io.quorate.cli.move.source.Entry;
import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.NotDoneException;
import io.quorate.client.Txn;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Stores imported keys in batches, one batch at a time, so an import can resume after the last
 * finished batch. If the input repeats a key, the last value wins, except that a set gets all the
 * elements. A batch is one transaction, except in a quorum keyspace.
 */
final class ImportBatcher {

    /** The largest batch: half of what a transaction may hold. A larger entry is sent alone. */
    private static final int BYTES_MAX = 512 << 10;

    private final KvClient client;
    private final Optional<RingWrites> ring;
    private final ImportPolicy policy;
    private final BiConsumer<Entry, KeyOutcome> settled;
    private final SharedLeases leases;
    private final List<Entry> waiting = new ArrayList<>();
    private final Set<Bytes> waitingKeys = new HashSet<>();

    /** The keys whose sets this import has already replaced. Later lines only add elements. */
    private final Set<Bytes> begunSets = new HashSet<>();

    private long waitingBytes;

    /**
     * Registers the client for exactly-once writes, so that a transaction with a lost response can
     * be retried. {@code settled} receives each entry's outcome, in order, once it is certain.
     */
    ImportBatcher(KvClient client, ImportPolicy policy, BiConsumer<Entry, KeyOutcome> settled) {
        this.ring = policy.keyspace().ring().map(its -> new RingWrites(client, client, its));
        this.client = ring.isPresent() ? client : client.exactlyOnce();
        this.policy = policy;
        this.settled = settled;
        this.leases = new SharedLeases(client.leases());
    }

    void add(Entry entry) {
        int keysMax = ring.isPresent() ? RingWrites.KEYS_MAX : Limits.TXN_LIST_MAX;
        int bytesMax = ring.isPresent() ? RingWrites.BYTES_MAX : BYTES_MAX;
        boolean isFull = waiting.size() == keysMax || waitingBytes + entry.bytes() > bytesMax;
        // A transaction cannot put a key twice, so a repeated key starts a new batch.
        if (isFull || (!policy.isOfSets() && waitingKeys.contains(entry.key()))) flush();
        waiting.add(entry);
        waitingKeys.add(entry.key());
        waitingBytes += entry.bytes();
    }

    /**
     * Records that an earlier run of this import already stored a key. If the key holds a set,
     * later lines then add to that set instead of replacing it.
     */
    void skip(Entry entry) {
        if (policy.of(entry) == KeyOutcome.STORED) begunSets.add(entry.key());
    }

    void flush() {
        if (ring.isPresent()) storeInRing(ring.get());
        else store(List.copyOf(waiting));
        waiting.clear();
        waitingKeys.clear();
        waitingBytes = 0;
    }

    /** Whether a failed batch may be partly stored. That can happen only in a quorum keyspace. */
    boolean mayBePartlyStored() {
        return ring.filter(RingWrites::mayHaveWritten).isPresent();
    }

    /** Stores the batch in a quorum keyspace, which has no leases: each value gets its own TTL. */
    private void storeInRing(RingWrites writes) {
        Map<Bytes, List<RingWrites.Value>> replaced = new LinkedHashMap<>();
        Map<Bytes, List<RingWrites.Value>> added = new LinkedHashMap<>();
        for (Entry entry : waiting) {
            if (policy.of(entry) != KeyOutcome.STORED) continue;
            var keys = begunSets.contains(entry.key()) ? added : replaced;
            keys.computeIfAbsent(entry.key(), _ -> new ArrayList<>()).addAll(values(entry));
        }
        writes.replace(replaced);
        writes.add(added);
        if (policy.isOfSets()) begunSets.addAll(replaced.keySet());
        waiting.forEach(entry -> settled.accept(entry, policy.of(entry)));
    }

    private List<RingWrites.Value> values(Entry entry) {
        return entry.values().stream()
                .filter(value -> policy.ofValue(value) == KeyOutcome.STORED)
                .map(value -> new RingWrites.Value(value.value().orElseThrow(), ttl(value)))
                .toList();
    }

    /** Stores a batch. Retries it in halves if it is too large, or if a lease has expired. */
    private void store(List<Entry> batch) {
        try {
            put(batch.stream().filter(entry -> outcome(entry) == KeyOutcome.STORED).toList());
        } catch (NotDoneException why) {
            boolean hasLeaseEnded = why.reason() == Reason.LEASE_NOT_FOUND;
            if (batch.size() > 1 && (hasLeaseEnded || why.reason() == Reason.TOO_LARGE)) {
                store(batch.subList(0, batch.size() / 2));
                store(batch.subList(batch.size() / 2, batch.size()));
                return;
            }
            String lease = batch.getFirst().ttl().lease();
            if (!hasLeaseEnded || lease.isEmpty()) throw why;
            leases.ended(lease);
        }
        batch.forEach(entry -> settled.accept(entry, outcome(entry)));
    }

    private KeyOutcome outcome(Entry entry) {
        return leases.hasEnded(entry.ttl().lease()) ? KeyOutcome.EXPIRED : policy.of(entry);
    }

    private void put(List<Entry> entries) {
        if (entries.isEmpty()) return;
        Map<String, Duration> shared = new HashMap<>();
        for (Entry entry : entries) {
            if (!entry.ttl().lease().isEmpty()) shared.putIfAbsent(entry.ttl().lease(), ttl(entry));
        }
        leases.grant(shared);
        try {
            client.txn(
                    new Txn(List.of(), entries.stream().map(this::operation).toList(), List.of()));
        } catch (DoneException onlyTheResponseIsLost) {
            return;
        }
    }

    private Txn.Operation operation(Entry entry) {
        String lease = entry.ttl().lease();
        Bytes value = entry.value().orElseThrow();
        return lease.isEmpty()
                ? Txn.put(entry.key(), value, ttl(entry))
                : Txn.put(entry.key(), value, leases.id(lease));
    }

    private Duration ttl(Entry entry) {
        return policy.ttl(entry.ttl()).orElseThrow();
    }
}
