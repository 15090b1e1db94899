package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;

import picocli.CommandLine.Parameters;

abstract class NamedKeyspaceCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    String name;
}
