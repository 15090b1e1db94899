package io.quorate.cli.txn;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "transactions",
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows the open transactions across groups.",
        subcommands = TransactionsListCommand.class,
        footer = {"", "'kvctl txn' runs them.", "", "Examples:", "  kvctl transactions list"})
public final class TransactionsCommand extends CommandGroup {}
