package io.quorate.api.partition;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.CountResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.Kv;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.function.Function;

/** Seeded calls whose results do not depend on how a keyspace is partitioned. */
final class DifferentialCalls {

    private static final List<String> PARTS =
            List.of("a", "b", "c", "ab", "a.", "a0", "", "\u00ff");

    /** More than a partition's buffer in a merge, and than a page. */
    private static final int LARGE_BYTES = 300_000;

    /** One call, and its result without revisions. */
    record Call(String words, Function<Kv, Object> result) {}

    private final SplittableRandom random;

    DifferentialCalls(long seed) {
        random = new SplittableRandom(seed);
    }

    Call next() {
        Bytes key = key();
        int kind = random.nextInt(200);
        if (kind < 90) return put(key);
        if (kind < 130)
            return new Call("get " + key, kv -> kv.get(key).kv().map(DifferentialCalls::plain));
        if (kind < 145) return new Call("delete " + key, kv -> kv.delete(key).count());
        if (kind < 155) {
            Txn txn =
                    Txn.when(Compare.absent(key))
                            .then(Txn.put(key, key))
                            .otherwise(Txn.delete(new Keys.One(key)));
            return new Call("toggle " + key, kv -> kv.txn(txn).succeeded());
        }
        if (kind < 156) {
            RangeQuery keys = RangeQuery.prefix(key);
            return new Call(
                    "delete " + keys,
                    kv -> kv.delete(new Keys.Range(keys.start(), keys.end())).count());
        }
        RangeQuery query = query(key);
        if (kind < 168) return new Call("count " + query, kv -> counted(kv.count(query)));
        return new Call("range " + query, kv -> listed(kv.range(query)));
    }

    private Call put(Bytes key) {
        byte[] value = new byte[random.nextInt(1_000) == 0 ? LARGE_BYTES : random.nextInt(4)];
        random.nextBytes(value);
        return new Call(
                "put " + key, kv -> kv.put(key, Bytes.copyOf(value)).header().revision() > 0);
    }

    /** Keys have up to three parts, so that they lie at both sides of each partition key's ends. */
    private Bytes key() {
        var key = new StringJoiner("/", "k", "");
        for (int parts = 1 + random.nextInt(3); parts > 0; parts--)
            key.add(PARTS.get(random.nextInt(PARTS.size())));
        return Bytes.utf8(key.toString());
    }

    private RangeQuery query(Bytes key) {
        Bytes other = key();
        RangeQuery query =
                switch (random.nextInt(4)) {
                    case 0 -> RangeQuery.prefix(Bytes.EMPTY);
                    case 1 -> RangeQuery.prefix(key);
                    default ->
                            key.compareTo(other) < 0
                                    ? RangeQuery.between(key, other)
                                    : RangeQuery.between(key, Bytes.EMPTY);
                };
        if (random.nextInt(3) > 0)
            query = query.limitedTo(1 + random.nextInt(random.nextBoolean() ? 4 : 200));
        if (random.nextInt(3) == 0) query = query.keysOnly();
        return switch (random.nextInt(8)) {
            case 0, 1 -> query.reversed();
            case 2 -> query.sortedBy(RangeQuery.SortBy.VERSION, direction());
            case 3 -> query.sortedBy(RangeQuery.SortBy.VALUE, direction());
            default -> query;
        };
    }

    private RangeQuery.Direction direction() {
        return random.nextBoolean()
                ? RangeQuery.Direction.ASCENDING
                : RangeQuery.Direction.DESCENDING;
    }

    private static Object counted(CountResult result) {
        return List.of(result.count(), result.more());
    }

    private static Object listed(RangeResult result) {
        return List.of(result.more(), result.kvs().stream().map(DifferentialCalls::plain).toList());
    }

    private static String plain(KeyValue kv) {
        return kv.key()
                + " "
                + kv.version()
                + " "
                + kv.value().size()
                + " "
                + Arrays.hashCode(kv.value().toArray());
    }
}
