package io.quorate.cli.base;

import io.quorate.cli.output.ExitCode;

/**
 * When a command stops waiting for replicas to move: at Ctrl-C, or at the end of a {@code
 * --timeout} on its command line. A timeout from elsewhere is sized for requests, and a move may
 * take hours.
 */
public final class WaitLimit {

    private final Subcommand command;
    private final long startNanos = System.nanoTime();

    /** Starts the time. */
    public WaitLimit(Subcommand command) {
        this.command = command;
    }

    public boolean isReached() {
        return command.wasInterrupted()
                || (command.isGiven("--timeout")
                        && System.nanoTime() - startNanos >= command.globals().timeout().toNanos());
    }

    /**
     * Says that the wait has ended before the work, and returns the exit code for that.
     *
     * @param statusCommand the command that shows how far the work is
     */
    public int giveUp(String statusCommand) {
        if (command.wasInterrupted()) return Interruption.EXIT_CODE;
        if (!command.wantsJson())
            command.printNote(
                    "--timeout has ended, and the cluster is still working on the change. See '"
                            + statusCommand
                            + "'.");
        return ExitCode.UNREACHABLE;
    }
}
