package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "role",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RoleAddCommand.class,
            RoleDeleteCommand.class,
            RoleListCommand.class,
            RoleGrantCommand.class,
            RoleRevokeCommand.class
        },
        description = "Manages roles, which hold the rights.",
        footer = {
            "",
            "These commands need the right root.",
            "",
            "Examples:",
            "  kvctl --user root role add orders",
            "  kvctl --user root role grant orders read,write --prefix order/",
            "  kvctl --user root user grant-role app orders"
        })
public final class RoleCommand extends CommandGroup {}
