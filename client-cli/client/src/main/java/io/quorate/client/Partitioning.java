package io.quorate.client;

import io.quorate.wire.Partitioner;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How the keys of a keyspace are spread over its partitions, which are numbered from 0 on.
 *
 * @param firstGroup the group of partition 0. The others have the next numbers
 * @param depth a key's partition key is what stands before its n-th slash; 0: the whole key
 */
public record Partitioning(int firstGroup, int count, int depth) {

    /** The group of each partition. */
    public List<Integer> groups() {
        return IntStream.range(firstGroup, firstGroup + count).boxed().toList();
    }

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
        return new Partitioner(count, depth);
    }
}
