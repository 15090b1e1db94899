package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.Kv;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Siblings;
import io.quorate.client.Update;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access.Kind;
import io.quorate.verify.causal.DataTypeCheck;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Makes random calls to the counters or sets under one key prefix. Records the calls, and checks
 * their results for consistency. Thread-safe.
 */
public final class DataTypeWorkload {

    private static final int ELEMENTS = 4;

    private final boolean isCounter;
    private final String prefix;
    private final AtomicLong operations = new AtomicLong();
    private final AccessRecorder recorder = new AccessRecorder();

    /** Creates a workload. {@code type} is {@code COUNTER} or {@code SET}. */
    public DataTypeWorkload(QuorumSettings.Conflict type, String prefix) {
        this.isCounter = type == QuorumSettings.Conflict.COUNTER;
        this.prefix = prefix;
    }

    long operations() {
        return operations.get();
    }

    /** Whether the cluster has acknowledged at least one set addition or counter increment. */
    boolean hasWritten() {
        return recorder.hasWritten();
    }

    /**
     * Makes one random call on a counter or a set.
     *
     * <p>Each increment of a counter adds a different power of 4, so that the checker can tell from
     * the total which increments took effect. There are only {@link DataTypeCheck#AMOUNTS} such
     * powers, so after that many calls all threads move on to the next key.
     *
     * @param replicas the read and write quorum size that {@code store} uses
     * @throws io.quorate.client.KvException if the call failed
     */
    public Header work(Kv store, int replicas, RandomGenerator random) {
        long number = operations.getAndIncrement();
        String name = prefix + number / DataTypeCheck.AMOUNTS;
        Bytes key = Bytes.utf8(name);
        String element = "e" + random.nextInt(ELEMENTS);
        long amount = DataTypeCheck.amount((int) (number % DataTypeCheck.AMOUNTS));
        int draw = random.nextInt(40);
        if (draw < 16) return read(store, name, replicas);
        if (draw == 16)
            return write(Kind.DELETE, name, "", replicas, () -> store.delete(key).header());
        if (isCounter) {
            Supplier<Header> call = () -> store.update(key, new Update.Increment(amount)).header();
            return write(Kind.PUT, name, Long.toString(amount), replicas, call);
        }
        Bytes bytes = Bytes.utf8(element);
        if (draw < 31) {
            Supplier<Header> add = () -> store.addElement(key, bytes).header();
            return write(Kind.PUT, name, element, replicas, add);
        }
        Supplier<Header> remove = () -> store.removeElement(key, bytes).header();
        return write(Kind.DELETE, name, element, replicas, remove);
    }

    private Header read(Kv store, String key, int replicas) {
        long begun = System.nanoTime();
        Siblings found = store.siblings(Bytes.utf8(key));
        recorder.addRead(key, 0, replicas, begun, AccessRecorder.values(found));
        return found.header();
    }

    private Header write(Kind kind, String key, String value, int replicas, Supplier<Header> call) {
        return recorder.write(kind, key, 0, replicas, value, List.of(), call);
    }

    /**
     * Reads all keys at the end of a run and records the values, so that the checker can detect a
     * lost write. Throws {@code KvException} if the read fails.
     */
    public void readAll(Kv store, int replicas) {
        long begun = System.nanoTime();
        var shown = new TreeMap<>(AccessRecorder.readAll(store, prefix));
        recorder.history().forEach(access -> shown.putIfAbsent(access.key(), List.of()));
        shown.forEach((key, values) -> recorder.addRead(key, 0, replicas, begun, values));
    }

    /**
     * Checks the recorded calls for consistency. Call this only after all calls have ended.
     *
     * @param copies the keyspace's replication factor
     */
    public Verdict check(int copies) {
        return isCounter
                ? DataTypeCheck.ofCounters(recorder.history(), copies)
                : DataTypeCheck.ofSets(recorder.history(), copies);
    }
}
