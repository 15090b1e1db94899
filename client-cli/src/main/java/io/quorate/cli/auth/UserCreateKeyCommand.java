package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.Users;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "create-key",
        description = "Makes an API key for a user, and prints it.",
        footer = {
            "",
            "The cluster keeps only a hash, and cannot show the key again.",
            "",
            "Examples:",
            "  (umask 077; kvctl user create-key app first > app.key)",
            "  kvctl --key-file app.key get greeting"
        })
final class UserCreateKeyCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Parameters(
            index = "1",
            paramLabel = "NAME",
            description = "The name of the key, unique among the user's.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        Users.NewKey key = client.users().createKey(user, name);
        streams.line(
                wantsJson()
                        ? json(key.change()).field("api_key", key.secret()).end().toString()
                        : key.secret());
        return warnOfLag(key.change(), streams);
    }
}
