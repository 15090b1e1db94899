package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "auth",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {AuthEnableCommand.class, AuthDisableCommand.class, AuthStatusCommand.class},
        description = "Turns users on and off.",
        footer = {
            "",
            "While users are off, everybody may do everything. While they are on, a command",
            "proves its user with --user, with --key-file, or with the certificate in",
            "--tls-dir. A command without any of them is made by the user anonymous.",
            "",
            "Examples:",
            "  kvctl auth enable",
            "  kvctl --user root auth status"
        })
public final class AuthCommand extends CommandGroup {}
