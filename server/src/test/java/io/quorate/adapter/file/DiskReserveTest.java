package io.quorate.adapter.file;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DiskReserveTest {

    private long free = DiskReserve.BYTES;
    private final DiskReserve reserve = new DiskReserve(() -> free);

    @Test
    void whatIsLeftForTheStoreIsNotTakenByWrites() {
        assertTrue(reserve.isAvailable());
        free--;
        assertFalse(reserve.isAvailable());
    }

    @Test
    void aLittleFreeSpaceIsNotEnoughToResumeWrites() {
        free = 0;
        assertFalse(reserve.isAvailable());
        free = DiskReserve.BYTES;
        assertFalse(reserve.isAvailable());
        free = 2 * DiskReserve.BYTES;
        assertTrue(reserve.isAvailable());
    }
}
