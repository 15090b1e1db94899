package io.quorate.cli.move;

import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.cli.base.RingWrites;
import io.quorate.cli.move.source.Entry;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.Partitioning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Stores imported keys in batches. Only one batch is written at a time, so that an import can
 * resume after the last finished batch.
 *
 * <p>A batch is one transaction, or one transaction per partition. A quorum (Dynamo-style) keyspace
 * has no transactions, so there a batch is stored with plain writes.
 *
 * <p>If the input repeats a key, the last value wins. The exception is a keyspace whose values are
 * sets, where all the values become elements of the key's set.
 */
final class ImportBatcher {

    /** The largest batch: half of what a transaction may hold. A larger entry is sent alone. */
    private static final int BYTES_MAX = 512 << 10;

    /** When the pending batches of all partitions together exceed this size, they are all sent. */
    private static final int ALL_BYTES_MAX = 4 << 20;

    private final KvClient client;
    private final Optional<RingWrites> ring;
    private final ImportPolicy policy;
    private final BiConsumer<Entry, KeyOutcome> settled;
    private final Optional<Partitioning> partitions;
    private final Map<Integer, ImportTransactions> groups = new ConcurrentHashMap<>();
    private final List<Entry> waiting = new ArrayList<>();
    private final Set<Bytes> waitingKeys = new HashSet<>();

    /**
     * In a keyspace whose values are sets: the keys whose old set this import has already replaced.
     * Later entries for these keys only add elements.
     */
    private final Set<Bytes> begunSets = new HashSet<>();

    /** For each partition, the number and the total bytes of the entries not yet sent. */
    private final int[] waitingCounts;

    private final long[] waitingBytes;
    private long allBytes;
    private boolean hasPartialBatch;

    /**
     * Creates a batcher. Unless the target is a quorum keyspace, the batcher uses exactly-once
     * writes, so that it can safely retry a transaction whose response was lost.
     *
     * @param settled called for each entry, in input order, once the entry's outcome is certain
     */
    ImportBatcher(
            KvClient client,
            ImportPolicy policy,
            Optional<Partitioning> partitions,
            BiConsumer<Entry, KeyOutcome> settled) {
        this.ring = policy.keyspace().ring().map(ring -> new RingWrites(client, client, ring));
        this.client = ring.isPresent() ? client : client.exactlyOnce();
        this.policy = policy;
        this.settled = settled;
        this.partitions = partitions;
        this.waitingCounts = new int[partitions.map(Partitioning::count).orElse(1)];
        this.waitingBytes = new long[waitingCounts.length];
    }

    void add(Entry entry) {
        int keysMax = ring.isPresent() ? RingWrites.KEYS_MAX : Limits.TXN_LIST_MAX;
        int bytesMax = ring.isPresent() ? RingWrites.BYTES_MAX : BYTES_MAX;
        int partition = partitionOf(entry);
        boolean isFull =
                waitingCounts[partition] == keysMax
                        || waitingBytes[partition] + entry.bytes() > bytesMax
                        || allBytes > ALL_BYTES_MAX;
        // A transaction cannot put a key twice, so a repeated key starts a new batch.
        if (isFull || (!policy.isOfSets() && waitingKeys.contains(entry.key()))) flush();
        waiting.add(entry);
        waitingKeys.add(entry.key());
        waitingCounts[partition]++;
        waitingBytes[partition] += entry.bytes();
        allBytes += entry.bytes();
    }

    /**
     * Takes note of an entry that an earlier run of this import already handled. If that entry
     * stored a set, later entries for the same key must add to the set instead of replacing it.
     */
    void skip(Entry entry) {
        if (policy.of(entry) == KeyOutcome.STORED) begunSets.add(entry.key());
    }

    void flush() {
        if (ring.isPresent()) storeInRing(ring.get());
        else if (partitions.isPresent()) storeInPartitions();
        else if (!waiting.isEmpty())
            groupOf(waiting.getFirst()).store(List.copyOf(waiting), settled);
        waiting.clear();
        waitingKeys.clear();
        Arrays.fill(waitingCounts, 0);
        Arrays.fill(waitingBytes, 0);
        allBytes = 0;
    }

    /**
     * Whether some entries of a failed batch might have been stored. Always false if the batch is a
     * single transaction, which stores all entries or none.
     */
    boolean mayBePartlyStored() {
        return hasPartialBatch || ring.filter(RingWrites::mayHaveWritten).isPresent();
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

    private Duration ttl(Entry entry) {
        return policy.ttl(entry.ttl()).orElseThrow();
    }

    /**
     * Stores the batch in all its partitions concurrently, and then reports each entry's outcome,
     * in the order of the input.
     */
    private void storeInPartitions() {
        Map<Integer, List<Entry>> parts =
                waiting.stream().collect(Collectors.groupingBy(this::partitionOf));
        Map<Bytes, KeyOutcome> outcomes = new ConcurrentHashMap<>();
        hasPartialBatch = true;
        ConcurrentCalls.run(
                parts.keySet(),
                number ->
                        groupOf(parts.get(number).getFirst())
                                .store(
                                        parts.get(number),
                                        (entry, outcome) -> outcomes.put(entry.key(), outcome)));
        hasPartialBatch = false;
        waiting.forEach(entry -> settled.accept(entry, outcomes.get(entry.key())));
    }

    private int partitionOf(Entry entry) {
        return partitions.map(partitioning -> partitioning.of(entry.key())).orElse(0);
    }

    private ImportTransactions groupOf(Entry entry) {
        return groups.computeIfAbsent(
                partitionOf(entry),
                _ -> new ImportTransactions(client.partitionOf(entry.key()), policy));
    }
}
