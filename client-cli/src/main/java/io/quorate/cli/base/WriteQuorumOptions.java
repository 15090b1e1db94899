package io.quorate.cli.base;

import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Option;

import java.util.Optional;
import java.util.OptionalInt;

/** The command-line options for writes in a quorum (Dynamo-style) keyspace. */
public final class WriteQuorumOptions {

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "In a quorum keyspace: how many replicas store it. Default: its own W")
    private Optional<Integer> w;

    @Option(
            names = "--sloppy",
            description = "In a quorum keyspace: members that keep a hint count toward W.")
    private boolean isSloppy;

    public QuorumOptions options() {
        return new QuorumOptions(OptionalInt.empty(), Subcommand.number(w), isSloppy, false);
    }
}
