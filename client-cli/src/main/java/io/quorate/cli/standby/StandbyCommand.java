package io.quorate.cli.standby;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "standby",
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows the sites, and moves the cluster to a standby site.",
        subcommands = {
            StandbyStatusCommand.class,
            StandbySwitchoverCommand.class,
            StandbyPromoteCommand.class
        },
        footer = {
            "",
            "A standby site is a set of learners that were started with another 'kvd --site'.",
            "",
            "Examples:",
            "  kvctl standby status",
            "  kvctl standby switchover west",
            "  kvctl standby promote west"
        })
public final class StandbyCommand extends CommandGroup {}
