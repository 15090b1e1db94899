package io.quorate.process;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;

/**
 * Lets one thread of a server meet EDQUOT until it is closed. It uses {@code strace}, because many
 * kernels have no quotas. The file system shows free space, as it does under the quota of a user.
 */
final class QuotaFault implements AutoCloseable {

    private static final String STRACE =
            """
            thread=$(grep -lx "$2" /proc/$1/task/*/comm | cut -d/ -f5)
            exec strace --attach="$thread" --signal=none --trace=$3 --inject=$3:error=EDQUOT
            """;

    private final Process tracer;

    /** Returns once each such system call of the thread fails. */
    QuotaFault(ServerProcess server, String thread, String call) throws IOException {
        String pid = Long.toString(server.pid());
        tracer = new ProcessBuilder("sh", "-c", STRACE, "sh", pid, thread, call).start();
        String line = nextLine();
        boolean isAttached = line.contains("attached");
        assumeTrue(isAttached || "required".equals(System.getenv("QUORATE_TOOLS")), line);
        assertTrue(isAttached, line);
    }

    /** Waits until one more call has failed. */
    void awaitFailure() throws IOException {
        String line = nextLine();
        assertTrue(line.endsWith("(INJECTED)"), line);
    }

    private String nextLine() throws IOException {
        return String.valueOf(tracer.errorReader().readLine());
    }

    @Override
    public void close() {
        tracer.toHandle().destroy();
        tracer.onExit().join();
    }
}
