package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.AccountsResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;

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
final class AuthEnableCommand extends AccountsCommand {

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
    protected int run(KvClient client, Streams streams) throws IOException {
        AccountsResult result = client.auth().enable(password.read("root", this, streams));
        int code = print(result, "users are on", streams);
        note(NEXT_STEPS, streams);
        return code;
    }
}
