package io.quorate.adapter.loop;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Nanoseconds since the machine was booted, including the time in which it was suspended. On Linux
 * {@link System#nanoTime} (CLOCK_MONOTONIC) stands still in that time. A leader that wakes up would
 * then serve reads under a lease that ended long ago. For one thread.
 */
public final class BootTimeClock implements LongSupplier {

    /** Linux's id of the clock that includes suspended time; see clock_gettime(2). */
    private static final int CLOCK_BOOTTIME = 7;

    private static final long SECOND_NANOS = 1_000_000_000L;

    /** A struct timespec: seconds and nanoseconds, eight bytes each. */
    private final MemorySegment timespec = Arena.ofAuto().allocate(16, 8);

    /** Links clock_gettime lazily. The handle is a constant so that the JIT can inline it. */
    private static final class Libc {
        private static final Linker LINKER = Linker.nativeLinker();

        @SuppressWarnings("restricted") // The launcher allows native access.
        static final MethodHandle CLOCK_GETTIME =
                LINKER.downcallHandle(
                        LINKER.defaultLookup().findOrThrow("clock_gettime"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
                        Linker.Option.critical(false));
    }

    private BootTimeClock() {}

    /** The boot-time clock, or {@link System#nanoTime} on a system that lacks it. */
    public static LongSupplier ofThisMachine() {
        boolean isKnown =
                System.getProperty("os.name").toLowerCase(Locale.ROOT).equals("linux")
                        && ValueLayout.ADDRESS.byteSize() == Long.BYTES;
        if (!isKnown) return System::nanoTime;
        var clock = new BootTimeClock();
        return clock.read() == 0 ? clock : System::nanoTime;
    }

    /** Reads the clock into the struct. Returns 0 if that succeeded. */
    private int read() {
        try {
            return (int) Libc.CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, timespec);
        } catch (Throwable broken) {
            throw new IllegalStateException("clock_gettime cannot be called", broken);
        }
    }

    @Override
    public long getAsLong() {
        if (read() != 0) throw new IllegalStateException("CLOCK_BOOTTIME cannot be read any more");
        long seconds = timespec.get(ValueLayout.JAVA_LONG, 0);
        return seconds * SECOND_NANOS + timespec.get(ValueLayout.JAVA_LONG, 8);
    }
}
