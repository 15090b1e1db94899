package io.quorate.cli.move;

import io.quorate.cli.move.source.EtcdHistory;
import io.quorate.client.KeyValue;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks whether a keyspace's keys were imported from a given etcd cluster, by looking up a sample
 * of the keys in that cluster's MVCC history. Comparing cluster ids would not be enough, because
 * every etcd with the default name and peer URL has the same id. The check also works while another
 * process continues the import.
 */
final class SourceCheck {

    enum Verdict {
        SAME,
        OTHER,
        /**
         * No sampled key can be compared: each has changed in etcd since it was imported, and
         * compaction has removed the imported version.
         */
        UNKNOWN
    }

    /**
     * The sample has this many of the keyspace's oldest keys, and this many of its newest, by
     * modification revision. Old keys rarely change, so etcd probably still has their imported
     * versions, even after a compaction. New keys distinguish the source cluster from a clone that
     * was made earlier, because the clone lacks their latest versions.
     */
    private static final int SAMPLES = 16;

    private SourceCheck() {}

    /**
     * Compares a sample of the imported keys with etcd's versions of the same keys.
     *
     * @param loaded the keys that have been imported into the keyspace
     * @param oldest the oldest revision that etcd can still read
     */
    static Verdict of(Iterator<KeyValue> loaded, EtcdHistory etcd, long oldest) {
        SortedSet<KeyValue> sample = sample(loaded);
        if (sample.isEmpty()) return Verdict.SAME;
        if (sample.last().modRevision() > etcd.revision()) return Verdict.OTHER;
        Verdict verdict = Verdict.UNKNOWN;
        for (KeyValue kv : sample) {
            long revision = kv.modRevision();
            Optional<KeyValue> found = etcd.key(kv.key(), Math.max(oldest, revision));
            boolean mayHaveChanged =
                    revision < oldest
                            && found.map(entry -> entry.modRevision() > revision).orElse(true);
            if (mayHaveChanged) continue;
            if (!found.equals(Optional.of(kv))) return Verdict.OTHER;
            verdict = Verdict.SAME;
        }
        return verdict;
    }

    private static SortedSet<KeyValue> sample(Iterator<KeyValue> keys) {
        var byAge = Comparator.comparingLong(KeyValue::modRevision).thenComparing(KeyValue::key);
        var oldest = new TreeSet<>(byAge);
        var newest = new TreeSet<>(byAge);
        while (keys.hasNext()) {
            oldest.add(keys.next());
            if (oldest.size() > SAMPLES) newest.add(oldest.pollLast());
            if (newest.size() > SAMPLES) newest.pollFirst();
        }
        newest.addAll(oldest);
        return newest;
    }
}
