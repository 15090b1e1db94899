package io.quorate.client;

import io.quorate.wire.Partitioner;

import java.util.List;

/**
 * How a keyspace is spread over groups, and what each partition holds.
 *
 * @param depth a key's partition key is what stands before its n-th slash; 0: the whole key
 * @param all the partitions, by their numbers from 0 on
 */
public record Partitions(int depth, List<Partition> all) {

    public Partitions {
        all = List.copyOf(all);
    }

    /**
     * One partition.
     *
     * @param bytes the size of its live keys and their values
     * @param revision grows by one with each change in the partition
     */
    public record Partition(int group, long keys, long bytes, long revision) {}

    /** The number of the partition that holds a key. */
    public int of(Bytes key) {
        return partitioner().ofKey(key.byteString());
    }

    /** Whether one partition holds all these keys. */
    public boolean areTogether(Keys keys) {
        return !(keys instanceof Keys.Range range)
                || partitioner()
                                .ofRange(range.start().byteString(), range.end().byteString())
                                .cardinality()
                        == 1;
    }

    private Partitioner partitioner() {
        return new Partitioner(all.size(), depth);
    }
}
