package io.quorate.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.List;

final class NumberRangesTest {

    @Test
    void aUnionJoinsRunsThatTouchOrOverlapAndKeepsGaps() {
        assertEquals(
                List.of(1L, 9L, 10L, 12L),
                NumberRanges.union(List.of(10L, 12L, 1L, 6L), List.of(2L, 3L, 6L, 9L, 10L, 11L)));
        assertThrows(
                IllegalArgumentException.class, () -> NumberRanges.union(List.of(1L), List.of()));
    }
}
