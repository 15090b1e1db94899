package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DescriptorSharesTest {

    @Test
    void aShareIsKeptBackHoweverFewThereAre() {
        assertEquals(new Descriptors(60, 16, 96), Descriptors.of(300));
        assertEquals(new Descriptors(204, 51, 641), Descriptors.of(1_024));
        assertEquals(new Descriptors(8_192, 256, 515_712), Descriptors.of(524_288));
    }

    @Test
    void nobodyIsLeftWithoutAny() {
        assertEquals(new Descriptors(16, 16, 16), Descriptors.of(64));
    }
}
