package io.quorate.client;

import java.util.List;

/**
 * What each partition of a keyspace holds.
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

    public Partitioning partitioning() {
        return new Partitioning(all.get(0).group(), all.size(), depth);
    }
}
