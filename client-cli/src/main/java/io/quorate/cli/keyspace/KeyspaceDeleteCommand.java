package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "delete",
        description = "Deletes a keyspace with all its keys.",
        footer = {"", "Examples:", "  kvctl keyspace delete orders"})
final class KeyspaceDeleteCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        KeyspaceResult result = client.keyspaces().delete(name);
        streams.line(
                wantsJson()
                        ? KeyspaceFormatter.json(result)
                        : "deleted, with " + KeyspaceFormatter.keys(result.keyspace()));
        return ExitCode.DONE;
    }
}
