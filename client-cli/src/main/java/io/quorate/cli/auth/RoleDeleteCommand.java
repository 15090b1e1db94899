package io.quorate.cli.auth;

import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "delete",
        description = "Deletes a role, and takes it from its users.",
        footer = {"", "Examples:", "  kvctl role delete readers"})
final class RoleDeleteCommand extends AccountsCommand {

    @Parameters(index = "0", paramLabel = "ROLE", description = "The name of the role.")
    private String role;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        return print(client.roles().delete(role), "deleted role " + role, streams);
    }
}
