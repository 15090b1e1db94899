package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "passwd",
        description = "Changes a user's password, and ends the user's tokens and streams.",
        footer = {
            "",
            "Examples:",
            "  kvctl --user alice user passwd alice",
            "  kvctl user passwd app --no-password"
        })
final class UserPasswdCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Mixin private NewPasswordOptions password;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        String secret = password.read(user, this, streams);
        String done = secret.isEmpty() ? "removed" : "changed";
        return print(
                client.users().setPassword(user, secret),
                done + " the password of " + user,
                streams);
    }
}
