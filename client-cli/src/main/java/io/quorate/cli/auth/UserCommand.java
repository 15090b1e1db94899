package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "user",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            UserAddCommand.class,
            UserDeleteCommand.class,
            UserListCommand.class,
            UserPasswdCommand.class,
            UserSignOutCommand.class,
            UserGrantRoleCommand.class,
            UserRevokeRoleCommand.class,
            UserCreateKeyCommand.class,
            UserDeleteKeyCommand.class,
            UserRevokeCertCommand.class
        },
        description = "Manages users, their passwords and their API keys.",
        footer = {
            "",
            "A name has 1 to 64 ASCII letters, digits, '.', '_', '-' and '@'. It begins with",
            "a letter or a digit. These commands need the right root, with two exceptions:",
            "you may sign yourself out, and change your password if you sign in with it.",
            "",
            "Examples:",
            "  kvctl --user root user add alice --role readers",
            "  kvctl --user root user add app --no-password --role orders",
            "  (umask 077; kvctl --user root user create-key app first > app.key)"
        })
public final class UserCommand extends CommandGroup {}
