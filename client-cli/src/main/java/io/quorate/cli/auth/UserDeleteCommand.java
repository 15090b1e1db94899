package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "delete",
        description = "Deletes a user with its API keys.",
        footer = {"", "Examples:", "  kvctl user delete alice"})
final class UserDeleteCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.users().delete(user), "deleted user " + user, streams);
    }
}
