package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "sign-out",
        description = "Ends a user's tokens and streams.",
        footer = {
            "",
            "Programs that have the password or an API key go on.",
            "",
            "Examples:",
            "  kvctl user sign-out alice"
        })
final class UserSignOutCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.users().signOut(user), "signed out " + user, streams);
    }
}
