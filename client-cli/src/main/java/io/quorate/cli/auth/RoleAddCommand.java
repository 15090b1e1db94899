package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "add",
        description = "Adds a role without rights.",
        footer = {"", "Examples:", "  kvctl role add readers"})
final class RoleAddCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
    private String role;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.roles().add(role), "added role " + role, streams);
    }
}
