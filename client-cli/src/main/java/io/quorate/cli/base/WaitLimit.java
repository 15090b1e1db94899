package io.quorate.cli.base;

import io.quorate.cli.output.ExitCode;

/**
 * Decides when a command stops waiting for replicas to move: on Ctrl-C, or when a {@code --timeout}
 * given on the command line expires. A timeout from the environment, the contexts file or the
 * default is ignored: it is meant for single requests, and a move may take hours.
 */
public final class WaitLimit {

    private final Subcommand command;
    private final long startNanos = System.nanoTime();

    /** Creates the limit. The command's {@code --timeout} counts from this moment. */
    public WaitLimit(Subcommand command) {
        this.command = command;
    }

    public boolean isReached() {
        return command.wasInterrupted()
                || (command.isGiven("--timeout")
                        && System.nanoTime() - startNanos >= command.globals().timeout().toNanos());
    }

    /**
     * Returns the exit code for a command that stopped waiting before the cluster finished the
     * change. After a timeout, also prints a note, unless the output is JSON.
     *
     * @param statusCommand the kvctl command that shows the change's progress, named in the note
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
