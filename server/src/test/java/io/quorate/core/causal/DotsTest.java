package io.quorate.core.causal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.List;

class DotsTest {

    private static Dots dots(BitSet plain) {
        return Dots.of(
                plain.stream().mapToObj(bit -> new Dots.Run(bit, bit + 1L)).toList().reversed());
    }

    private static Dots dots(long bits) {
        return dots(BitSet.valueOf(new long[] {bits}));
    }

    @Test
    void allSmallSetsBehaveAsPlainSets() {
        for (long one = 0; one < 64; one++) {
            assertEquals(Long.bitCount(one), dots(one).size());
            for (long other = 0; other < 64; other++) {
                assertEquals(dots(one | other), dots(one).with(dots(other)));
                assertEquals(dots(one & other), dots(one).within(dots(other)));
                assertEquals(dots(one & ~other), dots(one).without(dots(other)));
                assertEquals((other & ~one) == 0, dots(one).covers(dots(other)));
            }
        }
    }

    @Test
    void eachLifeHasABaseOfItsOwn() {
        Dot later = Dot.first(0, 7);
        assertEquals(dots(0b11).with(later), dots(0b1011).with(later).base());
        assertEquals(dots(0b1111).with(later), dots(0b1010).with(later).gapless());
    }

    @Test
    void runsThatCannotExistAreRefused() {
        for (Dots.Run run :
                List.of(new Dots.Run(-1, 1), new Dots.Run(2, 1), new Dots.Run(0, Long.MAX_VALUE))) {
            assertThrows(IllegalArgumentException.class, () -> Dots.of(List.of(run)));
        }
    }
}
