package io.quorate.cli.member;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "member",
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows and changes the members of the cluster.",
        subcommands = {
            MemberListCommand.class,
            MemberCanStopCommand.class,
            MemberAddCommand.class,
            MemberRemoveCommand.class,
            MemberReplaceCommand.class,
            MemberPromoteCommand.class,
            MemberUpdateCommand.class,
            MemberWriteQuorumCommand.class
        },
        footer = {
            "",
            "The leader accepts a change, and the cluster then completes it, even if another",
            "member becomes the leader. New voters first receive the log, and vote once they have",
            "caught up. The leader refuses a change that would stop a keyspace; --dry-run shows",
            "how it checks each. The id of a removed member cannot be used again: replace a node",
            "that lost its disk by one with a new id.",
            "",
            "Examples:",
            "  kvctl member list",
            "  kvctl member add n4=10.0.0.4:7201",
            "  kvctl member replace n2 n5=10.0.0.5:7201",
            "  kvctl member update n1=10.1.0.1:7201"
        })
public final class MemberCommand extends CommandGroup {}
