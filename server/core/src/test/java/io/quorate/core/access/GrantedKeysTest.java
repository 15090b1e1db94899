package io.quorate.core.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class GrantedKeysTest {

    private static final int KEYS = 12;

    /** 0 stands for no bound. */
    private static Bytes key(int number) {
        return number == 0 ? Bytes.EMPTY : Bytes.wrap(new byte[] {(byte) number});
    }

    @Test
    void aRangeIsGrantedIfEachOfItsKeysIs() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new SplittableRandom(seed);
            List<Grant> grants =
                    Stream.generate(() ->
                                    new Grant(
                                            random.nextBoolean() ? Right.READ : Right.WRITE,
                                            random.nextInt(3),
                                            key(random.nextInt(KEYS)),
                                            key(random.nextInt(KEYS))))
                            .limit(random.nextInt(12))
                            .toList();
            var index = new GrantedKeys(Right.READ, 1, List.of(grants));
            IntPredicate isGranted =
                    number ->
                            grants.stream()
                                    .anyMatch(grant -> grant.covers(Right.READ, 1, key(number)));
            for (int start = 0; start < KEYS; start++) {
                assertEquals(isGranted.test(start), index.contain(key(start)), "seed " + seed);
                for (int end = 0; end < KEYS; end++)
                    assertEquals(
                            IntStream.range(start, end == 0 ? KEYS : Math.max(end, start + 1))
                                    .allMatch(isGranted),
                            index.contain(key(start), key(end)),
                            "seed " + seed);
            }
        }
    }
}
