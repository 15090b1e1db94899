package io.quorate.cli.lease;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "lease",
        synopsisSubcommandLabel = "COMMAND",
        description =
                "Manages leases: when a lease ends, the keys that are attached to it are"
                        + " deleted.",
        subcommands = {
            LeaseGrantCommand.class,
            LeaseKeepAliveCommand.class,
            LeaseTtlCommand.class,
            LeaseRevokeCommand.class,
            LeaseListCommand.class
        },
        footer = {
            "",
            "A lease never ends before its time to live (TTL) has passed. It lasts longer by the",
            "time in which the cluster has no leader. It belongs to the group of --keyspace.",
            "",
            "Examples:",
            "  kvctl lease grant 30s              prints the id of the new lease",
            "  kvctl put --lease 17 owner me      attach a key to lease 17",
            "  kvctl lease keep-alive 17          renew the lease until Ctrl-C",
            "  kvctl lease revoke 17              end the lease now"
        })
public final class LeaseCommand extends CommandGroup {}
