package io.quorate.cli.group;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "group",
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows the consensus groups, and moves their leaders.",
        subcommands = {
            GroupListCommand.class,
            GroupDescribeCommand.class,
            GroupTransferLeaderCommand.class
        },
        footer = {
            "",
            "Each group has its own log, leader, revisions and leases. Group 1 holds all keyspaces",
            "without a group of their own. Every other group holds one keyspace, and ends with it.",
            "",
            "Examples:",
            "  kvctl keyspace create orders --group new",
            "  kvctl group list",
            "  kvctl group describe orders",
            "  kvctl group transfer-leader orders n2"
        })
public final class GroupCommand extends CommandGroup {}
