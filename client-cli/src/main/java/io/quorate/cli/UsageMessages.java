package io.quorate.cli;

import io.quorate.cli.base.GlobalOptions;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.util.Map;

/** Says what is wrong with a command line, in plainer words than picocli. */
final class UsageMessages {

    private UsageMessages() {}

    /** The error message, as one line without a final period. */
    static String of(ParameterException wrong, Map<String, String> environment) {
        if (wrong instanceof UnmatchedArgumentException unmatched) return unmatched(unmatched);
        String words = plain(wrong.getMessage());
        if (!(wrong.getArgSpec() instanceof OptionSpec option)) return words;
        String variable = GlobalOptions.variable(option);
        boolean isFromVariable =
                environment.getOrDefault(variable, "").equals(String.valueOf(wrong.getValue()));
        return isFromVariable
                ? words.replace("option '" + option.longestName() + "'", "the variable " + variable)
                : words;
    }

    private static String plain(String message) {
        return message.replaceAll("\\s*\\R\\s*", " ")
                .replaceFirst("positional parameter at index \\S+ \\((\\S+)\\)", "$1")
                .replaceFirst("(option '\\S+') \\(\\S+\\):", "$1:")
                .replace(" (case-insensitive)", "")
                .replaceFirst("is not an? (int|long)$", "is not a whole number")
                .strip();
    }

    private static String unmatched(UnmatchedArgumentException wrong) {
        String first = "'" + wrong.getUnmatched().getFirst() + "'";
        if (wrong.isUnknownOption()) return "there is no option " + first;
        CommandLine command = wrong.getCommandLine();
        return command.getSubcommands().isEmpty()
                ? first + " is one argument too many"
                : "there is no command " + first;
    }
}
