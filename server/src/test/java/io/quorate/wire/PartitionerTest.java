package io.quorate.wire;

import static com.google.protobuf.ByteString.copyFromUtf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

final class PartitionerTest {

    /** The check value of CRC-32C is E3069283. A change of the hash would misplace stored keys. */
    @Test
    void thePartitionIsTheChecksumOfThePartitionKey() {
        long expected = 0xE3069283L % 127;
        assertEquals(expected, new Partitioner(127, 0).ofKey(copyFromUtf8("123456789")));
        assertEquals(expected, new Partitioner(127, 1).ofKey(copyFromUtf8("123456789/a/b")));
        assertEquals(expected, new Partitioner(127, 2).ofKey(copyFromUtf8("123456789")));
    }

    @Test
    void aRangeNamesThePartitionOfEachOfItsKeys() {
        List<String> keys = new ArrayList<>(List.of(""));
        for (int i = 0; keys.get(i).length() < 3; i++)
            for (char next : "\0./0a".toCharArray()) keys.add(keys.get(i) + next);
        Collections.sort(keys);
        for (int depth = 0; depth <= 2; depth++) {
            var partitioner = new Partitioner(7, depth);
            for (int start = 0; start < keys.size(); start++) {
                var needed = new BitSet();
                for (int end = start + 1; end < keys.size(); end++) {
                    needed.set(partitioner.ofKey(copyFromUtf8(keys.get(end - 1))));
                    BitSet named =
                            partitioner.ofRange(
                                    copyFromUtf8(keys.get(start)), copyFromUtf8(keys.get(end)));
                    assertTrue(
                            needed.stream().allMatch(named::get),
                            keys.get(start) + " to " + keys.get(end));
                }
            }
        }
    }

    @Test
    void aPrefixWithAWholePartitionKeyIsInOnePartition() {
        assertEquals(
                1,
                new Partitioner(7, 2)
                        .ofRange(copyFromUtf8("user/17/"), copyFromUtf8("user/170"))
                        .cardinality());
    }
}
