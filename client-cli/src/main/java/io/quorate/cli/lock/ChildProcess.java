package io.quorate.cli.lock;

import io.quorate.cli.output.Text;
import io.quorate.client.Fence;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The child process that kvctl runs while holding a lock, and all the child's descendants. Every
 * such process inherits the lock's fencing token in an environment variable. To find a descendant
 * whose parent has exited, kvctl searches the environments of all processes for that token. The
 * child and its descendants stay in the terminal's process group, so they can read input and
 * receive Ctrl-C.
 */
final class ChildProcess {

    /**
     * The environment variable that lists the fencing tokens of all locks under which a process
     * runs, separated by spaces.
     */
    private static final String LOCKS = "QUORATE_LOCKS";

    private static final Path PROCESSES = Path.of("/proc");

    /** How often to look for processes that still run. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long to wait for an exit after SIGKILL. A process stuck in disk I/O may take longer. */
    private static final long KILLED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** How long to wait for ended processes to be reaped: some init processes never do it. */
    private static final long GONE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final Process command;
    private final String fence;
    private final Set<ProcessHandle> ended = new LinkedHashSet<>();

    private ChildProcess(Process command, String fence) {
        this.command = command;
        this.fence = fence;
    }

    /** Starts a command that reads from {@code input}. */
    static ChildProcess start(List<String> command, Fence fence, Redirect input)
            throws IOException {
        var builder =
                new ProcessBuilder(ByteExactCommandLine.of(command))
                        .inheritIO()
                        .redirectInput(input);
        var environment = builder.environment();
        String outer = environment.getOrDefault(LOCKS, "");
        environment.put(LOCKS, (outer + " " + fence).strip());
        environment.put("QUORATE_FENCE", fence.toString());
        environment.put("QUORATE_LOCK_KEY", Text.escaped(fence.key()));
        environment.put("QUORATE_LOCK_REVISION", Long.toString(fence.createRevision()));
        return new ChildProcess(builder.start(), fence.toString());
    }

    /** The child process itself, without its descendants. */
    Process command() {
        return command;
    }

    /**
     * Terminates the child and all its descendants, including any that start during this call.
     * Sends SIGTERM first, and SIGKILL after the grace period. If the calling thread is
     * interrupted, sends SIGKILL without waiting.
     */
    void terminate(Duration grace) {
        Set<Long> signalled = new HashSet<>();
        Consumer<ProcessHandle> terminateOnce =
                process -> {
                    if (signalled.add(process.pid())) process.destroy();
                };
        boolean isOver = signalUntilExit(grace.toNanos(), terminateOnce);
        boolean wasInterrupted = Thread.interrupted();
        if (!isOver) signalUntilExit(KILLED_NANOS_MAX, ProcessHandle::destroyForcibly);
        if (wasInterrupted) Thread.currentThread().interrupt();
    }

    /**
     * Waits briefly until the terminated processes have left the process table, so that a script
     * that checks for them after kvctl exits finds none.
     */
    void awaitGone() {
        long deadline = System.nanoTime() + GONE_NANOS_MAX;
        while (ended.stream().anyMatch(ChildProcess::isKnown)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) return;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static boolean isKnown(ProcessHandle process) {
        return Files.exists(PROCESSES.resolve(Long.toString(process.pid())));
    }

    /** Keeps signaling live processes for up to {@code nanos}. Returns whether all have exited. */
    private boolean signalUntilExit(long nanos, Consumer<ProcessHandle> signal) {
        long deadline = System.nanoTime() + nanos;
        while (true) {
            Set<ProcessHandle> alive = alive();
            if (alive.isEmpty()) return true;
            alive.forEach(signal);
            ended.addAll(alive);
            boolean isLate = System.nanoTime() - deadline > 0;
            if (isLate || Thread.currentThread().isInterrupted()) return false;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private Set<ProcessHandle> alive() {
        Set<ProcessHandle> alive = new LinkedHashSet<>();
        if (command.isAlive()) alive.add(command.toHandle());
        Stream.concat(command.descendants(), ProcessHandle.allProcesses().filter(this::isMarked))
                .filter(ChildProcess::isRunning)
                .forEach(alive::add);
        return alive;
    }

    /** Whether a process runs and is not a zombie. A zombie is still listed, but has no command. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    /** Whether a process has the fencing token in its environment, as far as /proc shows. */
    private boolean isMarked(ProcessHandle process) {
        try {
            byte[] environment = Files.readAllBytes(PROCESSES.resolve(process.pid() + "/environ"));
            String text = new String(environment, StandardCharsets.ISO_8859_1);
            return Stream.of(text.split("\0"))
                    .filter(variable -> variable.startsWith(LOCKS + "="))
                    .anyMatch(variable -> variable.contains(fence));
        } catch (IOException notOurs) {
            return false;
        }
    }
}
