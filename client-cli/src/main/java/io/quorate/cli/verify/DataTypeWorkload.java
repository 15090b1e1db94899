package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RangeQuery;
import io.quorate.client.Siblings;
import io.quorate.client.Update;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.DataTypeCheck;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The calls to the counters or the sets with one prefix, and their history. Thread-safe. */
public final class DataTypeWorkload {

    private static final int ELEMENTS = 4;

    private final boolean isCounter;
    private final String prefix;
    private final AtomicLong operations = new AtomicLong();
    private final Queue<Access> history = new ConcurrentLinkedQueue<>();

    /**
     * @param type counter or set
     */
    public DataTypeWorkload(QuorumSettings.Conflict type, String prefix) {
        this.isCounter = type == QuorumSettings.Conflict.COUNTER;
        this.prefix = prefix;
    }

    /** How many operations have begun. */
    long operations() {
        return operations.get();
    }

    /** Whether an addition or an increment was acknowledged. */
    boolean hasWritten() {
        return history.stream().anyMatch(it -> it.kind() == Access.Kind.PUT && it.replicas() > 0);
    }

    /**
     * Makes one call. All callers use the same key. Each increment of a key has a distinct amount,
     * and once the amounts are used up, the callers move to a new key.
     *
     * @param replicas the R and the W of the store's calls
     * @throws KvException if it failed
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
            return write(Access.Kind.DELETE, name, "", replicas, () -> store.delete(key).header());
        if (isCounter)
            return write(
                    Access.Kind.PUT,
                    name,
                    Long.toString(amount),
                    replicas,
                    () -> store.update(key, new Update.Increment(amount)).header());
        return draw < 31
                ? write(
                        Access.Kind.PUT,
                        name,
                        element,
                        replicas,
                        () -> store.addElement(key, Bytes.utf8(element)).header())
                : write(
                        Access.Kind.DELETE,
                        name,
                        element,
                        replicas,
                        () -> store.removeElement(key, Bytes.utf8(element)).header());
    }

    private Header read(Kv store, String key, int replicas) {
        long begun = System.nanoTime();
        Siblings found = store.siblings(Bytes.utf8(key));
        List<String> values = found.values().stream().map(QuorumWorkloadClient::text).toList();
        history.add(
                new Access(
                        Access.Kind.GET, key, 0, replicas, begun, System.nanoTime(), "", values));
        return found.header();
    }

    private Header write(
            Access.Kind kind, String key, String value, int replicas, Supplier<Header> call) {
        long begun = System.nanoTime();
        try {
            Header done = call.get();
            history.add(
                    new Access(kind, key, 0, replicas, begun, System.nanoTime(), value, List.of()));
            return done;
        } catch (OutcomeUnknownException | DoneException unsure) {
            history.add(new Access(kind, key, 0, 0, begun, System.nanoTime(), value, List.of()));
            throw unsure;
        }
    }

    /**
     * Reads all keys, which shows lost writes.
     *
     * @throws KvException if the read failed
     */
    public void readAll(Kv store, int replicas) {
        long begun = System.nanoTime();
        Map<String, List<String>> shown = new TreeMap<>();
        history.forEach(access -> shown.put(access.key(), new ArrayList<>()));
        for (KeyValue kv : store.range(RangeQuery.prefix(Bytes.utf8(prefix))).kvs()) {
            shown.computeIfAbsent(QuorumWorkloadClient.text(kv.key()), _ -> new ArrayList<>())
                    .add(QuorumWorkloadClient.text(kv.value()));
        }
        long ended = System.nanoTime();
        shown.forEach(
                (key, values) ->
                        history.add(
                                new Access(
                                        Access.Kind.GET,
                                        key,
                                        0,
                                        replicas,
                                        begun,
                                        ended,
                                        "",
                                        values)));
    }

    /** Checks the history. No call may be in flight. */
    public Verdict check(int copies) {
        return isCounter
                ? DataTypeCheck.ofCounters(history, copies)
                : DataTypeCheck.ofSets(history, copies);
    }
}
