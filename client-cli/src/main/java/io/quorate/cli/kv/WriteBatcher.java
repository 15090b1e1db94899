package io.quorate.cli.kv;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.KvException;
import io.quorate.client.Limits;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Reason;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Batches any number of puts or deletes, in their order, into as few transactions as the limits
 * allow.
 */
final class WriteBatcher {

    /** The largest batch, well below the transaction limit. A larger write is sent alone. */
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private final Kv store;
    private final Map<Bytes, Txn.Operation> batch = new LinkedHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private long batchBytes;
    private Optional<Header> last = Optional.empty();

    WriteBatcher(Kv store) {
        this.store = store;
    }

    void put(Txn.Put put) {
        add(put.key(), put.value().size(), put);
    }

    void delete(Bytes key) {
        add(key, 0, Txn.delete(Keys.of(key)));
    }

    /** How many keys are stored or deleted so far. May be called from any thread. */
    long count() {
        return count.get();
    }

    /** Sends the pending batch. Returns the last transaction's header; empty if there was none. */
    Optional<Header> flush() {
        if (!batch.isEmpty()) send(List.copyOf(batch.values()));
        batch.clear();
        batchBytes = 0;
        return last;
    }

    private void add(Bytes key, int valueBytes, Txn.Operation write) {
        int bytes = key.size() + valueBytes;
        boolean isFull =
                batch.size() == Limits.TXN_LIST_MAX || batchBytes + bytes > BATCH_BYTES_MAX;
        // A transaction cannot change a key twice, so a repeated key starts a new batch.
        if (isFull || batch.containsKey(key)) flush();
        batch.put(key, write);
        batchBytes += bytes;
    }

    private void send(List<Txn.Operation> writes) {
        try {
            TxnResult result = store.txn(new Txn(List.of(), writes, List.of()));
            count.addAndGet(changed(result));
            last = Optional.of(result.header());
        } catch (KvException why) {
            // Split a batch that is too large: the old values count too, and only the cluster knows
            // their size.
            if (why.reason() != Reason.TOO_LARGE || writes.size() == 1) throw why;
            send(writes.subList(0, writes.size() / 2));
            send(writes.subList(writes.size() / 2, writes.size()));
        }
    }

    /** How many keys a transaction of puts and deletes has changed. */
    static long changed(TxnResult result) {
        return result.results().stream()
                .mapToLong(each -> each instanceof TxnResult.Deleted some ? some.count() : 1)
                .sum();
    }
}
