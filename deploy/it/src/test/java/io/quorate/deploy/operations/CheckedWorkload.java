package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.DataTypeWorkload;
import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.KeyContext;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RangeQuery;
import io.quorate.client.Siblings;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * The calls to the keys with one prefix in one keyspace, and their history. Each key belongs to one
 * caller. Callers may work at the same time, but not during {@link #audit}.
 */
final class CheckedWorkload {

    /** The default R and W of a ring. */
    private static final int QUORUM = ConsistencyModel.COPIES / 2 + 1;

    private static final long START_NANOS = System.nanoTime();
    private static final AtomicLong CLOCK = new AtomicLong(1);

    /** No value occurs twice, so a value of a deleted keyspace cannot pass for a new one. */
    private static final AtomicLong VALUES = new AtomicLong();

    /** Every other value has this at its end, so that a store keeps it apart from its key. */
    private static final String PADDING = ".".repeat(3_000);

    private final KeyspaceKind kind;
    private final String prefix;
    private final Optional<DataTypeWorkload> dataType;
    private final Map<String, List<Access>> history = new ConcurrentSkipListMap<>();
    private final Map<Integer, Integer> keysByCaller = new ConcurrentHashMap<>();

    CheckedWorkload(KeyspaceKind kind, String prefix) {
        this.kind = kind;
        this.prefix = prefix;
        this.dataType = kind.dataType.map(type -> new DataTypeWorkload(type, prefix));
    }

    /** Reads a new or an old key of the caller, and then puts or deletes it. */
    void readAndWrite(KvClient client, int caller, RandomGenerator random, CallStats stats) {
        KvClient keyspace = client.keyspace(kind.keyspace());
        if (dataType.isPresent()) {
            stats.count(kind, () -> dataType.get().work(keyspace, QUORUM, random));
            return;
        }
        String name = prefix + caller + "/" + drawKey(caller, random);
        Bytes key = Bytes.utf8(name);

        long begun = now();
        Siblings found = stats.count(kind, () -> keyspace.siblings(key));
        List<String> seen = found.values().stream().map(CheckedWorkload::text).toList();
        record(Access.Kind.GET, name, QUORUM, begun, "", seen);

        KeyContext context =
                kind.model == ConsistencyModel.SIBLINGS ? found.context() : KeyContext.NONE;
        boolean deletes = !seen.isEmpty() && random.nextInt(3) == 0;
        Access.Kind write = deletes ? Access.Kind.DELETE : Access.Kind.PUT;
        String value = deletes ? "" : "v" + VALUES.incrementAndGet();
        begun = now();
        try {
            stats.count(kind, () -> write(keyspace, key, value, context));
            record(write, name, QUORUM, begun, value, seen);
        } catch (OutcomeUnknownException | DoneException unsure) {
            record(write, name, 0, begun, value, seen);
            throw unsure;
        }
    }

    private static Object write(KvClient keyspace, Bytes key, String value, KeyContext context) {
        if (context.equals(KeyContext.NONE)) {
            return value.isEmpty() ? keyspace.delete(key) : keyspace.put(key, padded(value));
        }
        return value.isEmpty()
                ? keyspace.delete(key, context)
                : keyspace.put(key, padded(value), context);
    }

    /** A third of the draws are new keys, a third the newest, and a third any of the past. */
    private int drawKey(int caller, RandomGenerator random) {
        int newest = keysByCaller.getOrDefault(caller, 0);
        return switch (random.nextInt(3)) {
            case 0 -> keysByCaller.merge(caller, 1, Integer::sum);
            case 1 -> newest;
            default -> random.nextInt(newest + 1);
        };
    }

    /** Reads all keys, and judges their whole history. It finds lost and returned values. */
    void audit(KvClient client) {
        dataType.ifPresent(its -> its.readAll(client.keyspace(kind.keyspace()), QUORUM));
        Verdict verdict =
                dataType.map(its -> its.check(ConsistencyModel.COPIES))
                        .orElseGet(() -> check(client));
        assertTrue(verdict.holds(), () -> kind.keyspace() + " has wrong data: " + verdict);
    }

    private Verdict check(KvClient client) {
        long begun = now();
        Map<String, List<String>> shown = new TreeMap<>();
        history.keySet().forEach(key -> shown.put(key, new ArrayList<>()));
        var all = RangeQuery.prefix(Bytes.utf8(prefix));
        for (KeyValue kv : client.keyspace(kind.keyspace()).range(all).kvs()) {
            shown.computeIfAbsent(text(kv.key()), _ -> new ArrayList<>()).add(text(kv.value()));
        }
        shown.forEach((key, values) -> record(Access.Kind.GET, key, QUORUM, begun, "", values));
        return history.values().stream()
                .map(kind.model::check)
                .filter(ofKey -> !ofKey.holds())
                .limit(3)
                .reduce(new Verdict.Holds(0), Verdict::and);
    }

    private void record(
            Access.Kind what, String key, int acks, long begun, String value, List<String> seen) {
        history.computeIfAbsent(key, _ -> new ArrayList<>())
                .add(new Access(what, key, 0, acks, begun, now(), value, seen));
    }

    /** Never the same time twice, as the checkers demand. */
    private static long now() {
        return CLOCK.updateAndGet(last -> Math.max(last + 1, System.nanoTime() - START_NANOS));
    }

    private static Bytes padded(String value) {
        return Bytes.utf8(value.hashCode() % 2 == 0 ? value + PADDING : value);
    }

    private static String text(Bytes bytes) {
        return bytes.text().orElseThrow().replace(PADDING, "");
    }
}
