package io.quorate.cli.base;

import io.quorate.cli.output.ExitCode;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Cancels the running command on Ctrl-C, or when the program that reads kvctl's output exits, as
 * {@code head} does in a pipe. The cancelled command still reports its outcome and sets the exit
 * code. Thread-safe.
 */
public final class Interruption {

    /** The exit code of a command that was interrupted and changed nothing: 128 + SIGINT. */
    public static final int EXIT_CODE = 130;

    /** The default grace period: how long a cancelled command has to print its outcome. */
    private static final Duration GRACE_DEFAULT = Duration.ofSeconds(3);

    /** A latch that is never released. Waiting on it blocks until the timeout or process exit. */
    private final CountDownLatch processEnds = new CountDownLatch(1);

    private final BooleanSupplier readerGone;

    private final CountDownLatch requested = new CountDownLatch(1);
    private Runnable canceller = () -> {};
    private volatile Duration grace = GRACE_DEFAULT;
    private volatile boolean isUnread;

    /**
     * Creates a handler that does not watch for a closed output pipe. Use it when this same process
     * reads the command's output.
     */
    public Interruption() {
        this(() -> false);
    }

    /**
     * Creates a handler that can watch for a closed output pipe.
     *
     * @param readerGone blocks until the program that reads the output closes the pipe, and then
     *     returns true; returns false if the operating system cannot detect a closed pipe
     */
    public Interruption(BooleanSupplier readerGone) {
        this.readerGone = readerGone;
    }

    /** Cancels the running command when the reader of its output closes the pipe. */
    public void interruptWhenReaderExits() {
        Thread.ofPlatform().daemon().name("reader").start(this::awaitReaderGone);
    }

    private void awaitReaderGone() {
        if (!readerGone.getAsBoolean()) return;
        isUnread = true;
        interrupt();
    }

    /**
     * The exit code for a cancelled command that only prints, such as {@code kvctl watch}. The code
     * is {@code DONE} after Ctrl-C, and {@code BROKEN_STREAM} if the program that reads the output
     * has exited.
     */
    public int exitCodeOfPrinting() {
        return isUnread ? ExitCode.BROKEN_STREAM : ExitCode.DONE;
    }

    /** Sets the action that cancels the running command. */
    public void onInterrupt(Runnable end) {
        onInterrupt(end, GRACE_DEFAULT);
    }

    /** Sets how to cancel the running command, and how long the command then gets to finish. */
    public synchronized void onInterrupt(Runnable end, Duration needs) {
        canceller = end;
        grace = needs;
        if (isInterrupted()) end.run();
    }

    public synchronized boolean isInterrupted() {
        return requested.getCount() == 0;
    }

    /** Waits for Ctrl-C, at most for the given time. Returns whether the command should end. */
    public boolean await(Duration time) {
        try {
            return requested.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private synchronized Runnable begin() {
        requested.countDown();
        return canceller;
    }

    /** Ends the running command. */
    public void interrupt() {
        begin().run();
    }

    /**
     * The JVM's shutdown hook. Cancels the running command, and then delays the JVM's exit for a
     * grace period. The delay gives the main thread time to print the command's outcome and halt
     * the process.
     */
    public void onShutdown() {
        interrupt();
        try {
            var _ = processEnds.await(grace.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
