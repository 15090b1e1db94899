package io.quorate.cli.lock;

import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Text;
import io.quorate.client.Fence;
import io.quorate.client.KvException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Holds a lock or a leadership while a command runs or until Ctrl-C, and then releases it. */
final class LockRunner {

    /** The exit code if the command cannot be started, the same as in a shell. */
    private static final int NOT_STARTED = 127;

    /** When kvctl is interrupted: how long the child process has to exit before it gets SIGKILL. */
    private static final Duration INTERRUPTED_GRACE = Duration.ofSeconds(2);

    private final KvctlCommand owner;
    private final String held;
    private final BooleanSupplier isHeld;
    private final CompletableFuture<KvException> lost;
    private final Supplier<CompletableFuture<Void>> release;
    private final CompletableFuture<Void> interrupted = new CompletableFuture<>();

    /**
     * @param owner the running subcommand, used to print output and to handle Ctrl-C
     * @param held "the lock" or "the leadership", for messages
     * @param isHeld whether the lock is still held, judged by this process's own clock
     * @param lost completes when the lock is lost
     */
    LockRunner(
            KvctlCommand owner,
            String held,
            BooleanSupplier isHeld,
            CompletableFuture<KvException> lost,
            Supplier<CompletableFuture<Void>> release) {
        this.owner = owner;
        this.held = held;
        this.isHeld = isHeld;
        this.lost = lost;
        this.release = release;
        owner.interruption().onInterrupt(() -> interrupted.complete(null));
    }

    /**
     * Prints the lock's key and fencing token, holds the lock until Ctrl-C, and returns the exit
     * code.
     */
    int untilInterrupted(Fence fence) throws IOException {
        owner.print(
                "key\t" + Text.escaped(fence.key()) + "\nfence\t" + fence,
                json ->
                        json.field("key", fence.key())
                                .field("create_revision", fence.createRevision())
                                .field("fence", fence.toString()));
        owner.streams().flush();
        waitFor(CompletableFuture.anyOf(interrupted, lost));
        if (lost.isDone()) return reportLost("");
        releaseOrWarn();
        return ExitCode.DONE;
    }

    /** Holds the lock while a command runs, and returns the exit code of the command. */
    int run(List<String> command, Fence fence, Duration grace) {
        ChildProcess child;
        try {
            child = ChildProcess.start(command, fence, owner.streams().inputOfProcesses());
        } catch (IOException cannotStart) {
            releaseOrWarn();
            warn(cannotStart.getMessage().strip() + ".");
            return NOT_STARTED;
        }
        Process process = child.command();
        waitFor(CompletableFuture.anyOf(process.onExit(), interrupted, lost));
        if (!process.isAlive()) return ended(child, process.exitValue(), grace);
        if (lost.isDone()) {
            int code = reportLost(" kvctl ends the command.");
            child.terminate(grace);
            child.awaitGone();
            return code;
        }
        child.terminate(INTERRUPTED_GRACE);
        releaseOrWarn();
        waitFor(process.onExit());
        return process.exitValue();
    }

    /**
     * Handles the child's exit. First checks that the lock is still held: it may have expired while
     * the kvctl process was suspended.
     */
    private int ended(ChildProcess child, int code, Duration grace) {
        if (!isHeld.getAsBoolean()) {
            int lostCode = reportLost(" The command had ended with exit code " + code + ".");
            child.terminate(grace);
            child.awaitGone();
            return lostCode;
        }
        releaseOrWarn();
        return code;
    }

    private int reportLost(String more) {
        String why = lost.isDone() ? lost.join().facts() : "its lease could not be renewed in time";
        warn(held + " was lost: " + why + "." + more);
        return ExitCode.LOST;
    }

    /** Releases the lock. If that fails, warns that the lock will expire with its lease. */
    private void releaseOrWarn() {
        try {
            release.get().get();
        } catch (ExecutionException failed) {
            String why = failed.getCause().getMessage();
            warn(held + " could not be released, and ends with its lease: " + why);
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }

    private void warn(String text) {
        owner.printNote(text);
        owner.streams().err().flush();
    }

    private static void waitFor(CompletableFuture<?> future) {
        try {
            future.get();
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
