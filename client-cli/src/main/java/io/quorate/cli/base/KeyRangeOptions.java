package io.quorate.cli.base;

import io.quorate.client.Bytes;
import io.quorate.client.Keys;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.List;
import java.util.Optional;

/** The options that name a prefix or a range, in place of a command's KEY. */
public class KeyRangeOptions {

    private static final String CHOICE = "give one of KEY, --prefix PREFIX and --range START END";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "All keys that begin with PREFIX. '' means all keys.")
    private Optional<String> prefix;

    @Option(
            names = "--range",
            arity = "2",
            paramLabel = "START END",
            hideParamSyntax = true,
            description = "All keys from START up to END, without END. '' means no bound.")
    private List<String> range = List.of();

    /** The keys that the command line names, by exactly one of KEY, --prefix and --range. */
    protected final Keys requiredKeys(Optional<String> key) {
        return keys(key).orElseThrow(() -> usage(CHOICE));
    }

    /** The keys that the command line names by KEY, --prefix or --range; empty if it names none. */
    public final Optional<Keys> keys(Optional<String> key) {
        int given = (key.isPresent() ? 1 : 0) + (prefix.isPresent() ? 1 : 0);
        if (given + (range.isEmpty() ? 0 : 1) > 1) throw usage(CHOICE);
        // picocli gathers the words of all --range options in one list.
        if (range.size() > 2) throw usage("option '--range' should be specified only once");
        if (key.isPresent()) return key.map(Subcommand::bytes).map(Keys::of);
        if (range.isEmpty()) return prefix.map(Subcommand::bytes).map(Keys::prefix);
        Bytes start = Subcommand.bytes(range.getFirst());
        Bytes end = Subcommand.bytes(range.getLast());
        if (!end.isEmpty() && start.compareTo(end) > 0) {
            throw usage("START comes after END, so the range is empty");
        }
        return Optional.of(Keys.between(start, end));
    }

    private ParameterException usage(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
