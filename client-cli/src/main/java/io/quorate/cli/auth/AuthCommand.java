package io.quorate.cli.auth;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Auth;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;

@Command(
        name = "auth",
        subcommands = {
            AuthCommand.Enable.class,
            AuthCommand.Disable.class,
            AuthCommand.Status.class
        },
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
public final class AuthCommand extends CommandGroup {

    @Command(
            name = "enable",
            description = "Turns users on, and sets the password of root.",
            footer = {
                "",
                "Run it on the leader's machine against its loopback address, or with the",
                "certificate of root. Programs without a credential go on: they are the user",
                "anonymous, which gets the role unrestricted. That has all rights but root and",
                "backup.",
                "",
                "After 'auth disable', root keeps its old password unless it gets a new one, also",
                "with --no-password. The role unrestricted is reset, and anonymous gets it.",
                "",
                "Examples:",
                "  kvctl auth enable",
                "  kvctl --tls-dir certs/root auth enable --no-password"
            })
    static final class Enable extends AccountsCommand {

        private static final String NEXT_STEPS =
                """
                calls without a credential may still read, write and operate. Next:
                  1. Give each program a user, with 'kvctl role' and 'kvctl user'.
                  2. Wait until quorate_anonymous_calls_total stands still on every member.
                  3. As root, run 'kvctl user revoke-role anonymous unrestricted'.
                Members with --require-users on refuse such calls already.\
                """;

        @Mixin private NewPasswordOptions password;

        @Override
        protected int run(KvClient client) throws IOException {
            report(client.auth().enable(password.read("root", this)), "users are on");
            noteUnlessJson(NEXT_STEPS);
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "disable",
            description = "Turns users off, so that everybody may do everything.",
            footer = {
                "",
                "The cluster keeps its users and roles.",
                "",
                "Examples:",
                "  kvctl --user root auth disable"
            })
    static final class Disable extends AccountsCommand {

        @Override
        protected int run(KvClient client) throws IOException {
            return report(client.auth().disable(), "users are off");
        }
    }

    @Command(
            name = "status",
            description = "Tells whether users are on, and who you are.",
            footer = {"", "Examples:", "  kvctl --user alice auth status"})
    static final class Status extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            Auth.Status status = client.auth().status();
            String roles = status.roles().isEmpty() ? "none" : String.join(", ", status.roles());
            String on = "users are on; you are " + status.user() + "; roles: " + roles;
            return print(
                    status.enabled() ? on : "users are off",
                    json ->
                            json.header(status.header())
                                    .field("enabled", status.enabled())
                                    .field("user", status.user())
                                    .field("roles", status.roles()));
        }
    }
}
