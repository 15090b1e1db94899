package io.quorate.client.internal.loop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * A clock that also counts the time in which the machine was suspended. On Linux, {@link
 * System#nanoTime} stops during a suspension, so an expired lease could seem to be held. This class
 * compares {@code nanoTime} with a clock that keeps running, and adds the difference. Thread-safe.
 *
 * <p>Compare this clock's times only with each other.
 */
public final class SuspendAwareClock {

    /** The clock of this process. */
    public static final SuspendAwareClock TIME =
            new SuspendAwareClock(System::nanoTime, sinceBoot());

    private final LongSupplier monotonic;
    private final LongSupplier sinceBoot;
    private long aheadNanos = Long.MIN_VALUE;

    /**
     * @param monotonic an exact clock that may stop while the machine is suspended
     * @param sinceBoot a clock that never stops. It may be coarse, but must never run ahead
     */
    SuspendAwareClock(LongSupplier monotonic, LongSupplier sinceBoot) {
        this.monotonic = monotonic;
        this.sinceBoot = sinceBoot;
    }

    /** Nanoseconds; never goes back. */
    public synchronized long nanos() {
        // Read the monotonic clock last. If this thread stalls between the two reads, the delay
        // then does not look like a suspension of the machine.
        long passed = sinceBoot.getAsLong();
        long ran = monotonic.getAsLong();
        aheadNanos = Math.max(aheadNanos, passed - ran);
        return ran + aheadNanos;
    }

    /**
     * A clock that keeps running during a suspension: the kernel's uptime, or else the wall clock.
     * If the wall clock is set forward, a lease seems to end early, which is harmless.
     */
    private static LongSupplier sinceBoot() {
        try {
            return new SinceBoot();
        } catch (IOException | RuntimeException none) {
            return () -> System.currentTimeMillis() * 1_000_000;
        }
    }

    /** The time since boot in hundredths of a second, including time spent suspended. */
    private static final class SinceBoot implements LongSupplier {

        private static final Path UPTIME = Path.of("/proc/uptime");

        private long lastNanos;

        SinceBoot() throws IOException {
            lastNanos = read();
        }

        private static long read() throws IOException {
            var text = new String(Files.readAllBytes(UPTIME), StandardCharsets.US_ASCII);
            return (long) (Double.parseDouble(text.substring(0, text.indexOf(' '))) * 1e9);
        }

        /**
         * The uptime in nanoseconds. Returns the previous value if the uptime file cannot be read,
         * as when the process is out of file descriptors.
         */
        @Override
        public long getAsLong() {
            try {
                lastNanos = read();
            } catch (IOException | RuntimeException notNow) {
                return lastNanos;
            }
            return lastNanos;
        }
    }
}
