package io.quorate.cli;

import io.quorate.cli.base.GlobalOptions;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvException;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Turns every failure of a command into one line on standard error and an exit code. */
final class CommandErrors {

    private CommandErrors() {}

    /** Reports a wrong command line, and returns the exit code. */
    static int usage(Streams streams, ParameterException wrong, GlobalOptions.Format format) {
        CommandLine command = wrong.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        var line = new StringBuilder(UsageMessages.of(wrong, streams.environment()));
        Optional<String> dashed = dashed(command);
        if (dashed.isPresent()) {
            line.append("; if '")
                    .append(dashed.get())
                    .append("' is a key or a value, put -- before the arguments");
        } else {
            hint(wrong).ifPresent(meant -> line.append("; did you mean '" + meant + "'?"));
        }
        if (!line.toString().matches(".*[.?]")) line.append('.');
        line.append(" See '").append(name).append(" --help'.");
        streams.err()
                .println(
                        switch (format) {
                            case text -> name + ": " + line;
                            case json ->
                                    ErrorMessages.json(verb(command), "USAGE", line.toString());
                        });
        return ExitCode.USAGE;
    }

    /** What the user may have meant by a word that kvctl does not know. */
    private static Optional<String> hint(ParameterException wrong) {
        if (!(wrong instanceof UnmatchedArgumentException unmatched)) return Optional.empty();
        if (unmatched.isUnknownOption()) return unmatched.getSuggestions().stream().findFirst();
        CommandLine command = wrong.getCommandLine();
        boolean isTop = command.getParent() == null;
        Set<String> commands = isTop ? Kvctl.commands() : command.getSubcommands().keySet();
        return CommandHint.of(unmatched.getUnmatched().getFirst(), commands);
    }

    /** An argument that begins with a dash, looks like no long option, and was not understood. */
    private static Optional<String> dashed(CommandLine command) {
        return command.getParseResult().unmatched().stream()
                .filter(argument -> argument.startsWith("-") && !argument.startsWith("--"))
                .findFirst();
    }

    /** Reports a failure of a running command, and returns the exit code. */
    static int report(Streams streams, CommandLine command, Exception failure) throws Exception {
        Object subcommand = command.getCommandSpec().userObject();
        String verb = verb(command);
        boolean json = subcommand instanceof Subcommand sub && sub.wantsJson();
        return switch (failure) {
            case KvException why -> {
                Set<String> options = command.getCommandSpec().optionsMap().keySet();
                streams.err()
                        .println(
                                json
                                        ? ErrorMessages.json(verb, why)
                                        : ErrorMessages.message(verb, options, why));
                boolean interrupted = subcommand instanceof Subcommand sub && sub.wasInterrupted();
                int code = ErrorMessages.exitCode(why);
                yield interrupted && code != ExitCode.OUTCOME_UNKNOWN
                        ? Interruption.EXIT_CODE
                        : code;
            }
            case Streams.BrokenStream broken -> report(streams, broken);
            case IOException broken -> {
                // A file has failed, but the output printed so far must still be written.
                streams.flush();
                String why = FileErrors.message(broken);
                String text = "kvctl " + verb + ": " + why + ".";
                streams.err().println(json ? ErrorMessages.json(verb, "FILE", why) : text);
                yield ExitCode.BROKEN_STREAM;
            }
            default -> throw failure;
        };
    }

    /**
     * Standard output failed. Says nothing if the reader has closed the pipe, as {@code head} does.
     */
    static int report(Streams streams, Streams.BrokenStream broken) {
        if (!broken.readerIsGone()) {
            streams.err()
                    .println(
                            "kvctl: standard output could not be written: "
                                    + broken.getMessage()
                                    + "; what the command changed in the cluster stays changed.");
        }
        return ExitCode.BROKEN_STREAM;
    }

    private static String verb(CommandLine command) {
        return command.getCommandSpec().qualifiedName().replaceFirst("^kvctl ", "");
    }
}
