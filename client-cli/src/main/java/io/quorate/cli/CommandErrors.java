package io.quorate.cli;

import static io.quorate.cli.base.Subcommand.verb;

import io.quorate.cli.base.GlobalOptions;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvException;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.util.Set;

/** Turns every failure of a command into one line on standard error and an exit code. */
final class CommandErrors {

    private CommandErrors() {}

    /** Reports a wrong command line, and returns the exit code. */
    static int usage(Streams streams, ParameterException wrong, String[] args) {
        CommandLine command = wrong.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        String line = UsageMessages.of(wrong, streams.environment());
        if (!line.matches(".*[.?]")) line += ".";
        line += " See '" + name + " --help'.";
        streams.error(
                switch (GlobalOptions.requestedFormat(args, streams.environment())) {
                    case text -> name + ": " + line;
                    case json -> ErrorMessages.json(verb(command.getCommandSpec()), "USAGE", line);
                });
        return ExitCode.USAGE;
    }

    /** Reports a failure of a running command, and returns the exit code. */
    static int report(Streams streams, CommandLine command, Exception failure) throws Exception {
        Object subcommand = command.getCommandSpec().userObject();
        String verb = verb(command.getCommandSpec());
        boolean json = subcommand instanceof KvctlCommand kvctlCommand && kvctlCommand.wantsJson();
        return switch (failure) {
            case KvException why -> {
                Set<String> options = command.getCommandSpec().optionsMap().keySet();
                String text = ErrorMessages.message(verb, options, why);
                streams.error(json ? ErrorMessages.json(verb, why) : text);
                boolean interrupted = subcommand instanceof Subcommand sub && sub.wasInterrupted();
                int code = ErrorMessages.exitCode(why);
                yield interrupted && code != ExitCode.OUTCOME_UNKNOWN
                        ? Interruption.EXIT_CODE
                        : code;
            }
            case Streams.BrokenStream broken -> report(streams, broken);
            case IOException broken -> {
                // Write any buffered output before the error message. Standard output still works:
                // this error came from a file, since the case above handles output errors.
                streams.flush();
                String why = FileErrors.message(broken);
                String text = "kvctl " + verb + ": " + why + ".";
                streams.error(json ? ErrorMessages.json(verb, "FILE", why) : text);
                yield ExitCode.BROKEN_STREAM;
            }
            default -> throw failure;
        };
    }

    /**
     * Reports a failure to write to standard output, and returns the exit code. Prints nothing if
     * the program that reads the output has merely closed the pipe.
     */
    static int report(Streams streams, Streams.BrokenStream broken) {
        if (!broken.readerIsGone()) {
            streams.error(
                    "kvctl: standard output could not be written: "
                            + broken.getMessage()
                            + "; what the command changed in the cluster stays changed.");
        }
        return ExitCode.BROKEN_STREAM;
    }
}
