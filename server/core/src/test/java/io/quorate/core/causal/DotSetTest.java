package io.quorate.core.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.List;

class DotSetTest {

    private static DotSet dots(BitSet plain) {
        return DotSet.of(
                plain.stream().mapToObj(bit -> new DotSet.Run(bit, bit + 1L)).toList().reversed());
    }

    private static DotSet dots(long bits) {
        return dots(BitSet.valueOf(new long[] {bits}));
    }

    @Test
    void allSmallSetsBehaveAsPlainSets() {
        for (long one = 0; one < 64; one++) {
            assertEquals(Long.bitCount(one), dots(one).size());
            for (long other = 0; other < 64; other++) {
                assertEquals(dots(one | other), dots(one).with(dots(other)));
                assertEquals(dots(one & other), dots(one).intersect(dots(other)));
                assertEquals(dots(one & ~other), dots(one).without(dots(other)));
                assertEquals((one & other) != 0, dots(one).intersects(dots(other)));
                assertEquals((other & ~one) == 0, dots(one).covers(dots(other)));
            }
        }
    }

    @Test
    void eachIncarnationHasItsOwnBase() {
        Dot later = Dot.first(0, 7);
        assertEquals(dots(0b11).with(later), dots(0b1011).with(later).base());
        assertEquals(dots(0b1111).with(later), dots(0b1010).with(later).gapless());
    }

    @Test
    void runsThatCannotExistAreRefused() {
        for (DotSet.Run run :
                List.of(
                        new DotSet.Run(-1, 1),
                        new DotSet.Run(2, 1),
                        new DotSet.Run(0, Long.MAX_VALUE))) {
            assertThrows(IllegalArgumentException.class, () -> DotSet.of(List.of(run)));
        }
    }
}
