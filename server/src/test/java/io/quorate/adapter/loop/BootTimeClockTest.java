package io.quorate.adapter.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** A node's clock is Linux's time since boot, which includes suspensions. */
@EnabledOnOs(OS.LINUX)
class BootTimeClockTest {

    /** The kernel tells hundredths of a second of the same clock, rounded down. */
    private static long uptimeNanos() throws IOException {
        String seconds = Files.readString(Path.of("/proc/uptime")).split(" ")[0];
        return Long.parseLong(seconds.replace(".", "")) * 10_000_000;
    }

    @Test
    void isTheKernelsTimeSinceTheBootAndNeverGoesBack() throws IOException {
        LongSupplier clock = BootTimeClock.ofThisMachine();
        for (int i = 0; i < 100; i++) {
            long before = uptimeNanos();
            long now = clock.getAsLong();
            long after = clock.getAsLong();
            assertTrue(before <= now && now <= after, before + " " + now + " " + after);
            assertTrue(now < uptimeNanos() + 10_000_000, "ahead of the kernel");
        }
    }
}
