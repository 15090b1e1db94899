package io.quorate.cli.base;

import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Option;

import java.util.Optional;

/** The command-line options for reads in a quorum (Dynamo-style) keyspace. */
public final class ReadQuorumOptions {

    enum Repair {
        confirmed,
        background
    }

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "In a quorum keyspace: how many replicas answer. Default: its own R")
    private Optional<Integer> r;

    @Option(
            names = "--repair",
            paramLabel = "WHEN",
            description =
                    "In a quorum keyspace, if R is a majority. confirmed: answer once"
                            + " later reads must find what this one shows. background: answer at"
                            + " once. Default: ${DEFAULT-VALUE}")
    private Repair repair = Repair.confirmed;

    public QuorumOptions over(QuorumOptions others) {
        return new QuorumOptions(
                Subcommand.number(r), others.w(), others.isSloppy(), repair == Repair.background);
    }
}
