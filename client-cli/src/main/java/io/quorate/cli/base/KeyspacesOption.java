package io.quorate.cli.base;

import picocli.CommandLine.Option;

import java.util.List;
import java.util.Set;

/** The {@code --keyspaces} option, for commands that can work in several keyspaces at once. */
public final class KeyspacesOption {

    @Option(
            names = "--keyspaces",
            paramLabel = "A,B,C",
            hideParamSyntax = true,
            split = ",",
            description = "Work in all these keyspaces at once. They must exist.")
    private List<String> names = List.of();

    public boolean areNamed() {
        return !names.isEmpty();
    }

    /** The keyspaces named by {@code --keyspaces}, or else the keyspace of {@code --keyspace}. */
    public List<String> of(Subcommand command) {
        if (!areNamed()) return List.of(command.globals().keyspace());
        if (command.isGiven("--keyspace"))
            throw command.usageError("give either --keyspace or --keyspaces");
        if (names.contains("") || Set.copyOf(names).size() < names.size()) {
            throw command.usageError("--keyspaces has an empty name, or one name twice");
        }
        return names;
    }
}
