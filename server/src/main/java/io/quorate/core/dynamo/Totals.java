package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;

import java.util.List;

/**
 * Sums over rows, which each change of a row keeps current.
 *
 * @param keys the rows with a value
 * @param conflicts the rows with several
 * @param bytes of those keys and values
 * @param remains the rows that a sweep has yet to clear
 * @param digest of the values' dots. Contexts and deletes do not count, because replicas drop them
 *     at different times
 */
public record Totals(long keys, long conflicts, long bytes, long remains, long digest) {

    static final Totals NONE = new Totals(0, 0, 0, 0, 0);

    static Totals of(Bytes key, Row row) {
        List<Sibling> values = row.values();
        int remains = row.hasRemains() ? 1 : 0;
        if (values.isEmpty()) return new Totals(0, 0, 0, remains, 0);
        long bytes = key.size();
        long digest = 0;
        for (Sibling value : values) {
            bytes += value.value().orElseThrow().size();
            digest += mix(value.dot().number());
        }
        return new Totals(1, values.size() > 1 ? 1 : 0, bytes, remains, digest);
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long number) {
        long mixed = (number ^ number >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    Totals plus(Totals more) {
        return new Totals(
                keys + more.keys,
                conflicts + more.conflicts,
                bytes + more.bytes,
                remains + more.remains,
                digest + more.digest);
    }

    Totals minus(Totals less) {
        return plus(
                new Totals(-less.keys, -less.conflicts, -less.bytes, -less.remains, -less.digest));
    }
}
