package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "grant-role",
        description = "Gives a user a role.",
        footer = {"", "Examples:", "  kvctl user grant-role alice readers"})
final class UserGrantRoleCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user;

    @Parameters(index = "1", paramLabel = "ROLE", description = "The name of the role.")
    private String role;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.users().grantRole(user, role), user + " has the role " + role, streams);
    }
}
