package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.SplitMix64;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;

import java.util.List;

/**
 * Running totals over a replica's rows, updated with each change.
 *
 * @param keys the number of rows with a value
 * @param conflicts the number of rows with several values
 * @param bytes the size of the keys and values of all rows with a value
 * @param tombstones the number of rows with a tombstone that is not pruned yet
 * @param digest a hash of the values' write ids. Tombstones and causal contexts do not count,
 *     because replicas drop them at different times
 */
public record RowTotals(long keys, long conflicts, long bytes, long tombstones, long digest) {

    public static final RowTotals NONE = new RowTotals(0, 0, 0, 0, 0);

    public static RowTotals of(Bytes key, Row row) {
        List<Sibling> values = row.values();
        int tombstones = row.hasTombstone() ? 1 : 0;
        if (values.isEmpty()) return new RowTotals(0, 0, 0, tombstones, 0);
        long bytes = key.size();
        long digest = 0;
        for (Sibling value : values) {
            bytes += value.value().orElseThrow().size();
            digest += SplitMix64.mix(value.dot().number());
        }
        return new RowTotals(1, values.size() > 1 ? 1 : 0, bytes, tombstones, digest);
    }

    public RowTotals plus(RowTotals more) {
        return new RowTotals(
                keys + more.keys,
                conflicts + more.conflicts,
                bytes + more.bytes,
                tombstones + more.tombstones,
                digest + more.digest);
    }

    public RowTotals minus(RowTotals less) {
        return plus(
                new RowTotals(
                        -less.keys, -less.conflicts, -less.bytes, -less.tombstones, -less.digest));
    }
}
