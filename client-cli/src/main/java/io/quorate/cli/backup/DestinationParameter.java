package io.quorate.cli.backup;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.LibraryLogs;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;

import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * The parameter DEST of {@code kvctl backup}: the directory or S3 prefix that holds the backups.
 * This class opens that destination, and runs a command's work on it.
 */
final class DestinationParameter {

    interface Work {
        int run(BackupStore store) throws IOException;
    }

    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    @Parameters(
            index = "0",
            paramLabel = "DEST",
            description = "A directory, or s3://BUCKET/PREFIX.")
    private String text;

    /**
     * Opens the backup destination, runs {@code work} on it, and returns the exit code. Ctrl-C and
     * SIGTERM interrupt the work.
     */
    int run(KvctlCommand command, Work work) throws IOException {
        LibraryLogs.silence();
        var environment = command.streams().environment();
        try (var store =
                new BackupStore(command.orUsageError(() -> Destination.of(text, environment)))) {
            return interruptibly(command.interruption(), new FutureTask<>(() -> work.run(store)));
        } catch (IOException failed) {
            if (command.interruption().isInterrupted()) {
                printError(command, "CANCELLED", "interrupted");
                return Interruption.EXIT_CODE;
            }
            if (!(failed instanceof BackupError refusal)) throw failed;
            printError(command, refusal.reason(), refusal.getMessage());
            return refusal.exitCode();
        }
    }

    static void printError(KvctlCommand command, String reason, String why) {
        String verb = Subcommand.verb(command.spec());
        if (command.wantsJson()) command.streams().error(ErrorMessages.json(verb, reason, why));
        else command.printNote(why + ".");
    }

    /**
     * Runs the task, and interrupts it on Ctrl-C. Uses a virtual thread, because an interrupt
     * aborts blocking socket I/O only on virtual threads.
     */
    private static int interruptibly(Interruption interruption, FutureTask<Integer> task)
            throws IOException {
        Thread worker = Thread.startVirtualThread(task);
        Thread watcher =
                Thread.startVirtualThread(() -> {
                    if (interruption.await(FOREVER)) worker.interrupt();
                });
        try {
            return task.get();
        } catch (ExecutionException ended) {
            if (ended.getCause() instanceof IOException failed) throw failed;
            if (ended.getCause() instanceof RuntimeException failed) throw failed;
            throw new IllegalStateException(ended);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Interruption.EXIT_CODE;
        } finally {
            watcher.interrupt();
        }
    }
}
