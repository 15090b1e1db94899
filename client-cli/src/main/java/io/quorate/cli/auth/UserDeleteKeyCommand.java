package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "delete-key",
        description = "Deletes an API key.",
        footer = {"", "Examples:", "  kvctl user delete-key app first"})
final class UserDeleteKeyCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description = "The name of the key, unique among the user's.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(
                client.users().deleteKey(user, name),
                "deleted the key " + name + " of " + user,
                streams);
    }
}
