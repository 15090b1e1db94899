package io.quorate.cli.base;

import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.KeyContext;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.client.Update;
import io.quorate.client.core.Reason;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replaces or deletes many keys of a quorum (Dynamo-style) keyspace. Such a keyspace has no
 * transactions, so each key needs separate calls. Many keys are processed concurrently.
 */
public final class RingWrites {

    /** The most keys that a caller should pass in one batch. */
    public static final int KEYS_MAX = 2_048;

    /** The most bytes of keys and values that a caller should pass in one batch. */
    public static final int BYTES_MAX = 4 << 20;

    private static final int ATTEMPTS_MAX = 3;

    /** A value to store, with its time to live. Zero means that the value never expires. */
    public record Value(Bytes bytes, Duration ttl) {}

    private final Kv store;
    private final Kv allReplicas;
    private final QuorumSettings.Conflict type;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong callsDone = new AtomicLong();
    private final AtomicReference<KvException> failure = new AtomicReference<>();
    private volatile boolean mayHaveWritten;

    /**
     * Creates a writer for one quorum keyspace. The writes are sent through {@code store}, which is
     * either {@code client} itself or one of its sessions.
     */
    public RingWrites(Kv store, KvClient client, Ring ring) {
        QuorumOptions all = QuorumOptions.DEFAULT.withR(ring.replicas().size());
        this.allReplicas = client.with(client.options().withQuorum(all));
        this.store = store;
        this.type = ring.conflict();
    }

    /**
     * Whether a key in this Dynamo-style keyspace can have several values: concurrent values
     * (siblings) or the elements of a set.
     */
    public static boolean takesSeveralValues(Ring ring) {
        return ring.conflict() == QuorumSettings.Conflict.SIBLINGS
                || ring.conflict() == QuorumSettings.Conflict.SET;
    }

    /** Parses a value as a counter's number; empty if it is not a number. */
    public static OptionalLong number(Bytes value) {
        try {
            return OptionalLong.of(Long.parseLong(value.text().orElse("").strip()));
        } catch (NumberFormatException other) {
            return OptionalLong.empty();
        }
    }

    /** How many keys are stored or deleted so far. May be called from any thread. */
    public long count() {
        return count.get();
    }

    /**
     * Whether any write may have taken effect. This can be true while {@code count()} is 0, for
     * example if only some of a key's values were stored.
     */
    public boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /**
     * Replaces each key's values with the given ones. Pass several values for a key only if the
     * keyspace's conflict type is SIBLINGS or SET. For COUNTER, the value must be a number.
     *
     * @throws KvException on failure; some or all of the keys may still have been stored
     */
    public void replace(Map<Bytes, List<Value>> keys) {
        forEach(keys.keySet(), key -> replace(key, keys.get(key)));
    }

    /** Adds elements to sets. Even if a {@code KvException} is thrown, some may have been added. */
    public void add(Map<Bytes, List<Value>> keys) {
        forEach(keys.keySet(), key -> addElements(key, keys.get(key)));
    }

    /**
     * Deletes the keys' current values.
     *
     * @throws KvException on failure; some or all of the keys may still have been deleted
     */
    public void delete(Collection<Bytes> keys) {
        forEach(keys, key -> written(() -> store.delete(key)).deleted());
    }

    /** Changes keys concurrently. After a failure, running calls finish, but no new ones start. */
    private void forEach(Collection<Bytes> keys, Predicate<Bytes> changes) {
        var _ = ConcurrentCalls.call(keys, key -> failure.get() == null && attempt(key, changes));
        if (failure.get() != null) throw failure.get();
    }

    /**
     * Changes one key, and retries after an unknown outcome unless the key is a counter. A repeated
     * increment could be counted twice, whereas repeating any other change leaves the same values.
     */
    private boolean attempt(Bytes key, Predicate<Bytes> changes) {
        for (int attempts = 1; ; attempts++) {
            try {
                if (changes.test(key)) count.incrementAndGet();
                return true;
            } catch (KvException why) {
                boolean repeats =
                        why instanceof OutcomeUnknownException
                                && type != QuorumSettings.Conflict.COUNTER
                                && attempts < ATTEMPTS_MAX;
                if (repeats) continue;
                failure.compareAndSet(null, why);
                return false;
            }
        }
    }

    /**
     * Makes a call, and retries after OVERLOADED if another call of this writer has succeeded in
     * the meantime. The writer's concurrent calls share the user's rate limit. So in that case the
     * error probably just means that the other calls used up the limit first.
     */
    private <T> T call(Supplier<T> request) {
        while (true) {
            long doneBefore = callsDone.get();
            try {
                T result = request.get();
                callsDone.incrementAndGet();
                return result;
            } catch (NotDoneException why) {
                boolean hasLost = why.reason() == Reason.OVERLOADED && callsDone.get() > doneBefore;
                if (!hasLost || failure.get() != null) throw why;
            }
        }
    }

    private <T> T written(Supplier<T> write) {
        try {
            T result = call(write);
            mayHaveWritten = true;
            return result;
        } catch (OutcomeUnknownException | DoneException unsure) {
            mayHaveWritten = true;
            throw unsure;
        }
    }

    private boolean replace(Bytes key, List<Value> values) {
        switch (type) {
            case LAST_WRITER_WINS -> put(key, values.getLast(), KeyContext.NONE);
            case SIBLINGS -> {
                KeyContext old = call(() -> store.siblings(key)).context();
                values.forEach(value -> put(key, value, old));
            }
            case SET -> replaceElements(key, values);
            case COUNTER -> replaceCounter(key, number(values.getLast().bytes()).orElseThrow());
        }
        return true;
    }

    private void put(Bytes key, Value value, KeyContext old) {
        if (value.ttl().isZero()) written(() -> store.put(key, value.bytes(), old));
        else written(() -> store.put(key, value.bytes(), old, value.ttl()));
    }

    private void replaceElements(Bytes key, List<Value> elements) {
        Set<Bytes> unwanted = new HashSet<>(call(() -> store.siblings(key)).values());
        elements.forEach(element -> unwanted.remove(element.bytes()));
        for (Bytes element : unwanted) written(() -> store.removeElement(key, element));
        addElements(key, elements);
    }

    private boolean addElements(Bytes key, List<Value> elements) {
        for (Value element : elements)
            written(() -> store.update(key, new Update.Add(element.bytes(), element.ttl())));
        return true;
    }

    /**
     * Sets a counter to {@code wanted} by incrementing it by the difference from its current value.
     * Reads that value from all replicas, because an interrupted earlier run of the command may
     * have left an increment on only one replica.
     */
    private void replaceCounter(Bytes key, long wanted) {
        BigInteger now =
                call(() -> allReplicas.get(key))
                        .kv()
                        .map(kv -> new BigInteger(kv.value().text().orElseThrow()))
                        .orElse(BigInteger.ZERO);
        BigInteger amount = BigInteger.valueOf(wanted).subtract(now);
        boolean fits = amount.bitLength() < Long.SIZE;
        if (!fits) written(() -> store.delete(key));
        written(() -> store.increment(key, fits ? amount.longValue() : wanted));
    }
}
