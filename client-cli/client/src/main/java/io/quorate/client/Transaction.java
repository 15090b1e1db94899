package io.quorate.client;

import io.quorate.client.core.Reason;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * The handle through which the function of {@link Kv#transact} reads and writes. Reads go to the
 * cluster, and writes are buffered. When the function returns, one request checks that all keys
 * that the function has read are unchanged, and applies the writes. Not thread-safe.
 */
public final class Transaction {

    /** The longest backoff before the function is run again. */
    private static final long PAUSE_NANOS_MAX = 100_000_000;

    /** The reads and writes in one keyspace. In {@code writes}, an empty Optional is a delete. */
    private record Accesses(
            Map<Bytes, Optional<KeyValue>> reads, Map<Bytes, Optional<Bytes>> writes) {
        Txn txn() {
            List<Compare> compares = new ArrayList<>();
            for (var read : reads.entrySet()) {
                long revision = read.getValue().map(KeyValue::modRevision).orElse(0L);
                compares.add(Compare.unchangedSince(read.getKey(), revision));
            }
            List<Txn.Operation> operations = new ArrayList<>();
            for (Bytes key : writes.keySet()) {
                Optional<Bytes> value = writes.get(key);
                operations.add(
                        value.isPresent() ? Txn.put(key, value.get()) : Txn.delete(Keys.of(key)));
            }
            return new Txn(compares, operations, List.of());
        }
    }

    private final Function<String, Kv> stores;
    private final Map<String, Accesses> all;
    private final String keyspace;

    private Transaction(Function<String, Kv> stores, Map<String, Accesses> all, String keyspace) {
        this.stores = stores;
        this.all = all;
        this.keyspace = MultiTxn.nameOf(keyspace);
    }

    /** A view of this transaction for another keyspace, which may be in any consensus group. */
    public Transaction keyspace(String name) {
        return new Transaction(stores, all, name);
    }

    private Accesses own() {
        return all.computeIfAbsent(
                keyspace, name -> new Accesses(new LinkedHashMap<>(), new LinkedHashMap<>()));
    }

    /** A key's value as this transaction last wrote it, or else as it first read it. */
    public Optional<Bytes> get(Bytes key) {
        if (own().writes().containsKey(key)) return own().writes().get(key);
        return own().reads()
                .computeIfAbsent(key, absent -> stores.apply(keyspace).get(key).kv())
                .map(KeyValue::value);
    }

    /** Stores a value when the transaction commits. */
    public void put(Bytes key, Bytes value) {
        own().writes().put(key, Optional.of(value));
    }

    /** Removes a key when the transaction commits. */
    public void delete(Bytes key) {
        own().writes().put(key, Optional.empty());
    }

    /** Runs a function until its transaction commits. {@code stores} maps keyspaces to clients. */
    static <T> T run(
            Function<String, Kv> stores, RequestOptions options, Function<Transaction, T> body) {
        long end = System.nanoTime() + options.timeoutNanos();
        for (int runs = 1; ; runs++) {
            long began = System.nanoTime();
            var txn = new Transaction(stores, new LinkedHashMap<>(), options.keyspace());
            T result;
            try {
                result = body.apply(txn);
            } catch (RuntimeException thrown) {
                if (thrown instanceof KvException || txn.hasReadOneState(thrown)) throw thrown;
                pause(began, runs, end);
                continue;
            }
            if (txn.commit()) return result;
            pause(began, runs, end);
        }
    }

    /**
     * Whether the transaction's function, which has just thrown, read a consistent state. If it did
     * not, that may have caused the exception, and the function is run again.
     */
    private boolean hasReadOneState(RuntimeException thrown) {
        all.values().forEach(its -> its.writes().clear());
        if (all.values().stream().mapToInt(its -> its.reads().size()).sum() < 2) return true;
        try {
            return commit();
        } catch (KvException unchecked) {
            thrown.addSuppressed(unchecked);
            return true;
        }
    }

    /** Commits the transaction. Returns false on a conflict, after which a rerun may succeed. */
    private boolean commit() {
        List<MultiTxn.Part> parts = new ArrayList<>();
        for (var its : all.entrySet()) {
            Txn txn = its.getValue().txn();
            if (!txn.equals(Txn.when())) parts.add(new MultiTxn.Part(its.getKey(), txn));
        }
        if (parts.isEmpty()) return true;
        Kv first = stores.apply(parts.get(0).keyspace());
        try {
            return parts.size() == 1
                    ? commitOne(first, parts.get(0))
                    : first.txn(new MultiTxn(parts)).succeeded();
        } catch (NotDoneException why) {
            if (why.reason() == Reason.TXN_ABORTED) return false;
            throw why;
        }
    }

    /**
     * Commits the only part. If its keys are in several partitions, a plain transaction is refused.
     */
    private static boolean commitOne(Kv store, MultiTxn.Part part) {
        try {
            return store.txn(part.txn()).succeeded();
        } catch (NotDoneException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
            try {
                return store.txn(new MultiTxn(List.of(part))).succeeded();
            } catch (NotDoneException again) {
                throw again.reason() == Reason.UNSUPPORTED ? why : again;
            }
        }
    }

    /** Backs off for a random time that grows with each run. Throws if the timeout is over. */
    private static void pause(long beganNanos, int runs, long endNanos) {
        long now = System.nanoTime();
        if (now - endNanos >= 0)
            throw KvException.notDone(
                    Reason.TXN_ABORTED,
                    "the transaction met conflicts or locks in " + runs + " runs");
        long longest =
                Math.min(PAUSE_NANOS_MAX, Math.max(1, now - beganNanos) << Math.min(runs - 1, 8));
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(longest));
        if (Thread.currentThread().isInterrupted())
            throw KvException.notDone(Reason.CANCELLED, "the thread was interrupted");
    }
}
