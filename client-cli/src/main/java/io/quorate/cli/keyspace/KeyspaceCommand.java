package io.quorate.cli.keyspace;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "keyspace",
        synopsisSubcommandLabel = "COMMAND",
        description = "Manages keyspaces, which have their own keys and limits.",
        subcommands = {
            KeyspaceCreateCommand.class,
            KeyspaceListCommand.class,
            KeyspaceDescribeCommand.class,
            KeyspaceAlterCommand.class,
            KeyspaceRebalanceCommand.class,
            KeyspaceRepairCommand.class,
            KeyspaceRecoverCommand.class,
            KeyspaceDeleteCommand.class
        },
        footer = {
            "",
            "A name has 1 to 64 of the characters a-z, 0-9, '.', '_' and '-'. It begins with a",
            "letter or a digit. Other commands use a keyspace with --keyspace NAME or",
            "KVCTL_KEYSPACE.",
            "",
            "Examples:",
            "  kvctl keyspace create orders --max-keys 100000 --max-bytes 1000000000",
            "  kvctl --keyspace orders put 17 shipped",
            "  kvctl keyspace describe orders",
            "  kvctl keyspace delete orders"
        })
public final class KeyspaceCommand extends CommandGroup {}
