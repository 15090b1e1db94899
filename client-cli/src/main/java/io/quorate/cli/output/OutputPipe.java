package io.quorate.cli.output;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * Detects that the reader of standard output has closed the pipe. Java notices that only on the
 * next write, but {@code poll(2)} reports it at once.
 */
public final class OutputPipe {

    private static final int STANDARD_OUTPUT = 1;
    private static final int NO_TIMEOUT = -1;
    private static final int NO_WAIT = 0;

    /** The size of {@code struct pollfd}: fd (4 bytes), events (2) and revents (2). */
    private static final int POLL_BYTES = 8;

    private static final int REVENTS_OFFSET = 6;
    private static final int ERROR_OR_HANG_UP = 0x08 | 0x10;

    private OutputPipe() {}

    /**
     * Blocks until the reader of standard output closes the pipe, as {@code head} does once it has
     * read enough lines.
     *
     * @return false if this operating system cannot detect a closed pipe
     */
    public static boolean awaitReaderGone() {
        return isReaderGone(NO_TIMEOUT);
    }

    /** Whether the reader of standard output has closed the pipe; false if the OS cannot tell. */
    static boolean isReaderGone() {
        return isReaderGone(NO_WAIT);
    }

    private static boolean isReaderGone(int millisMax) {
        Optional<MethodHandle> poll = poll();
        if (poll.isEmpty()) return false;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pollFd = arena.allocate(POLL_BYTES, Integer.BYTES);
            pollFd.set(ValueLayout.JAVA_INT, 0, STANDARD_OUTPUT);
            int found = (int) poll.get().invokeExact(pollFd, 1L, millisMax);
            return found > 0
                    && (pollFd.get(ValueLayout.JAVA_SHORT, REVENTS_OFFSET) & ERROR_OR_HANG_UP) != 0;
        } catch (Throwable cannotCall) {
            return false;
        }
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static Optional<MethodHandle> poll() {
        Linker linker = Linker.nativeLinker();
        var type =
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT);
        return linker.defaultLookup().find("poll").map(at -> linker.downcallHandle(at, type));
    }
}
