package io.quorate.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Lets the user put an option before or after its subcommand's name. On its own, picocli accepts
 * the option only after the name, as in {@code kvctl put --session F k v}.
 */
final class OptionOrder {

    private OptionOrder() {}

    /**
     * Moves the options that precede a subcommand's name to after that name. An invalid command
     * line is returned unchanged, so that picocli reports the error.
     */
    static String[] behindCommand(CommandLine whole, String[] args) {
        List<String> before = new ArrayList<>();
        List<String> moved = new ArrayList<>();
        CommandLine command = whole;
        int at = 0;
        while (at < args.length && !command.getSubcommands().isEmpty()) {
            String word = args[at];
            CommandLine named = command.getSubcommands().get(word);
            if (named != null) {
                before.add(word);
                command = named;
                at++;
                continue;
            }
            Optional<OptionSpec> option = option(command, name(word), List.of(args));
            if (option.isEmpty()) return args;
            boolean hasValue = !name(word).equals(word);
            int end = at + 1 + (hasValue ? 0 : option.get().arity().min());
            boolean isKnown = command.getCommandSpec().findOption(name(word)) != null;
            while (at < Math.min(end, args.length)) (isKnown ? before : moved).add(args[at++]);
        }
        if (moved.isEmpty()) return args;
        before.addAll(moved);
        before.addAll(Arrays.asList(args).subList(at, args.length));
        return before.toArray(String[]::new);
    }

    /** The option's name, without the value in {@code --name=value} and {@code -nvalue}. */
    private static String name(String word) {
        if (word.startsWith("--")) return word.replaceFirst("(?s)=.*", "");
        return word.startsWith("-") && word.length() > 2 ? word.substring(0, 2) : word;
    }

    /** Finds an option of a command, or of a subcommand that the command line names. */
    private static Optional<OptionSpec> option(
            CommandLine command, String name, List<String> words) {
        if (!name.matches("--?[a-z].*")) return Optional.empty();
        OptionSpec own = command.getCommandSpec().findOption(name);
        if (own != null) return Optional.of(own);
        return command.getSubcommands().entrySet().stream()
                .filter(below -> words.contains(below.getKey()))
                .flatMap(below -> option(below.getValue(), name, words).stream())
                .findFirst();
    }
}
