package io.quorate.cli.base;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.Partitioning;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Reason;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Batches any number of puts or deletes, in order, into as few transactions as the size limits
 * allow. In a partitioned keyspace, a batch is split into one transaction per partition.
 */
public final class WriteBatcher {

    /** The largest batch, well below the transaction limit. A larger write is sent alone. */
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private record Write(Bytes key, Txn.Operation operation, Consumer<TxnResult.Each> onResult) {}

    private final Kv store;
    private final Supplier<Optional<Partitioning>> partitions;
    private final Map<Bytes, Write> batch = new LinkedHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private long batchBytes;
    private volatile Optional<Header> last = Optional.empty();
    private boolean isPartlyDone;

    /**
     * Creates a batcher.
     *
     * @param partitions looks up how the keyspace is partitioned. Called only if the cluster
     *     rejects a batch as unsupported, which happens if the batch spans partitions
     */
    public WriteBatcher(Kv store, Supplier<Optional<Partitioning>> partitions) {
        this.store = store;
        this.partitions = partitions;
    }

    public void put(Txn.Put put) {
        add(put.key(), put.key().size() + put.value().size(), put, _ -> {});
    }

    public void delete(Bytes key) {
        add(key, key.size(), Txn.delete(Keys.of(key)), _ -> {});
    }

    /** How many keys are stored or deleted so far. May be called from any thread. */
    public long count() {
        return count.get();
    }

    /** Sends the pending batch. Returns the last transaction's header; empty if there was none. */
    public Optional<Header> flush() {
        if (!batch.isEmpty()) sendAll(List.copyOf(batch.values()));
        batch.clear();
        batchBytes = 0;
        return last;
    }

    /**
     * Adds a write of one key to the pending batch.
     *
     * @param onResult receives the write's result after its batch has been applied
     */
    public void add(Bytes key, int bytes, Txn.Operation write, Consumer<TxnResult.Each> onResult) {
        boolean isFull =
                batch.size() == Limits.TXN_LIST_MAX || batchBytes + bytes > BATCH_BYTES_MAX;
        // A transaction cannot change a key twice, so a repeated key starts a new batch.
        if (isFull || batch.containsKey(key)) flush();
        batch.put(key, new Write(key, write, onResult));
        batchBytes += bytes;
    }

    /**
     * Whether a batch failed after it was split by partition. Some partitions may then have applied
     * their share of the batch.
     */
    public boolean isPartlyDone() {
        return isPartlyDone;
    }

    private void sendAll(List<Write> writes) {
        try {
            send(writes);
        } catch (KvException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
            Partitioning spread = partitions.get().orElseThrow(() -> why);
            Map<Integer, List<Write>> parts =
                    writes.stream().collect(Collectors.groupingBy(write -> spread.of(write.key)));
            isPartlyDone = true;
            ConcurrentCalls.run(parts.keySet(), number -> send(parts.get(number)));
            isPartlyDone = false;
        }
    }

    private void send(List<Write> writes) {
        try {
            var operations = writes.stream().map(Write::operation).toList();
            TxnResult result = store.txn(new Txn(List.of(), operations, List.of()));
            count.addAndGet(changed(result));
            last = Optional.of(result.header());
            List<TxnResult.Each> results = result.results();
            for (int i = 0; i < results.size(); i++) writes.get(i).onResult.accept(results.get(i));
        } catch (KvException why) {
            // If the cluster rejects the batch as too large, send it in halves. The client cannot
            // check the size in advance: the limit also counts the old values that the batch
            // overwrites, and only the cluster knows their size.
            if (why.reason() != Reason.TOO_LARGE || writes.size() == 1) throw why;
            send(writes.subList(0, writes.size() / 2));
            send(writes.subList(writes.size() / 2, writes.size()));
        }
    }

    /** How many keys a transaction of puts and deletes has changed. */
    public static long changed(TxnResult result) {
        return result.results().stream()
                .mapToLong(each -> each instanceof TxnResult.Deleted some ? some.count() : 1)
                .sum();
    }
}
