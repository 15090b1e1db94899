package io.quorate.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.stream.IntStream;

/** The parts of the soak leave out no seed. */
final class SliceTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 500})
    void theSlicesHoldEachItemOnce(int count) {
        assertEquals(
                IntStream.range(0, 485).boxed().toList(),
                IntStream.rangeClosed(1, count)
                        .mapToObj(number -> Slice.parse(number + "/" + count))
                        .flatMap(its -> IntStream.range(its.start(485), its.end(485)).boxed())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/3", "4/3", "2", ""})
    void anotherTextIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> Slice.parse(text));
    }
}
