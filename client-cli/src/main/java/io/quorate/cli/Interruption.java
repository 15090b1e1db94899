package io.quorate.cli;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Handles Ctrl-C, and the end of a program that reads the output. It asks the running command to
 * end. The command says as usual what became of it, and the process ends with its exit code.
 * Thread-safe.
 */
final class Interruption {

    /** The exit code of a command that was interrupted and changed nothing: 128 + SIGINT. */
    static final int EXIT_CODE = 130;

    /** How long a command may take to end and to print, unless it asks for more. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(3);

    private final BooleanSupplier readerGone;
    private final CountDownLatch processEnds = new CountDownLatch(1);
    private Runnable ending = () -> {};
    private Duration lastWords = LAST_WORDS;
    private boolean isRequested;
    private boolean isUnread;

    /** For a command whose output is read in this process. */
    Interruption() {
        this(() -> false);
    }

    /**
     * @param readerGone waits until nobody reads the output any more; false if nobody can tell
     */
    Interruption(BooleanSupplier readerGone) {
        this.readerGone = readerGone;
    }

    /** Ends the running command also when nobody reads its output any more. */
    void endWithReader() {
        Thread.ofPlatform().daemon().name("reader").start(this::awaitReaderGone);
    }

    private void awaitReaderGone() {
        if (!readerGone.getAsBoolean()) return;
        synchronized (this) {
            isUnread = true;
        }
        interrupt();
    }

    /** The exit code of a command that only prints, and was ended. */
    synchronized int exitCodeOfPrinting() {
        return isUnread ? ExitCode.BROKEN_STREAM : ExitCode.DONE;
    }

    /** Sets how to end the running command. */
    void endBy(Runnable end) {
        endBy(end, LAST_WORDS);
    }

    /** Sets how to end the running command, and how long that may take. */
    synchronized void endBy(Runnable end, Duration needs) {
        ending = end;
        lastWords = needs;
        if (isRequested) end.run();
    }

    /** Whether Ctrl-C was pressed. */
    synchronized boolean hasHappened() {
        return isRequested;
    }

    private synchronized Runnable begin() {
        isRequested = true;
        return ending;
    }

    private synchronized long lastWordsMillis() {
        return lastWords.toMillis();
    }

    /** Ends the running command. */
    void interrupt() {
        begin().run();
    }

    /**
     * Ends the running command when the process ends, and waits until the main thread halts the
     * process.
     */
    void happened() {
        interrupt();
        try {
            if (processEnds.await(lastWordsMillis(), TimeUnit.MILLISECONDS)) return;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
