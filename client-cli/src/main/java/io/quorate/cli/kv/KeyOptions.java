package io.quorate.cli.kv;

import io.quorate.cli.base.Subcommand;
import io.quorate.client.Bytes;
import io.quorate.client.Keys;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.List;
import java.util.Optional;

/** The keys of a command: one key, a prefix or a range. */
final class KeyOptions {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private Optional<String> key;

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

    /** The keys that the command line names, in exactly one of the three ways. */
    Keys keys() {
        int given = (key.isPresent() ? 1 : 0) + (prefix.isPresent() ? 1 : 0);
        if (given + (range.isEmpty() ? 0 : 1) != 1) {
            throw usage("give one of KEY, --prefix PREFIX and --range START END");
        }
        // picocli gathers the words of all --range options in one list.
        if (range.size() > 2) throw usage("option '--range' should be specified only once");
        if (key.isPresent()) return Keys.of(Subcommand.bytes(key.get()));
        if (prefix.isPresent()) return Keys.prefix(Subcommand.bytes(prefix.get()));
        Bytes start = Subcommand.bytes(range.getFirst());
        Bytes end = Subcommand.bytes(range.getLast());
        if (!end.isEmpty() && start.compareTo(end) > 0) {
            throw usage("START comes after END, so the range is empty");
        }
        return Keys.between(start, end);
    }

    private ParameterException usage(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
