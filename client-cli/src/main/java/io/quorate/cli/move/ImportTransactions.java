package io.quorate.cli.move;

import io.quorate.cli.move.source.Entry;
import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.Txn;
import io.quorate.client.core.Reason;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Stores batches of imported keys in one consensus group, each as a transaction. */
final class ImportTransactions {

    private final KvClient client;
    private final ImportPolicy policy;
    private final SharedLeases leases;

    /**
     * {@code client} must be registered for exactly-once writes, so that it can safely retry a
     * transaction.
     */
    ImportTransactions(KvClient client, ImportPolicy policy) {
        this.client = client;
        this.policy = policy;
        this.leases = new SharedLeases(client.leases());
    }

    /**
     * Stores a batch. If the cluster refuses the batch as too large, or because a key's lease has
     * expired, splits the batch and stores each half separately.
     */
    void store(List<Entry> batch, BiConsumer<Entry, KeyOutcome> settled) {
        try {
            put(batch.stream().filter(entry -> outcome(entry) == KeyOutcome.STORED).toList());
        } catch (NotDoneException why) {
            boolean hasLeaseEnded = why.reason() == Reason.LEASE_NOT_FOUND;
            if (batch.size() > 1 && (hasLeaseEnded || why.reason() == Reason.TOO_LARGE)) {
                store(batch.subList(0, batch.size() / 2), settled);
                store(batch.subList(batch.size() / 2, batch.size()), settled);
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
