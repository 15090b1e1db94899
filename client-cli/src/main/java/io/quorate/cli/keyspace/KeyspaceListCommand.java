package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.Keyspace;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;

import java.io.IOException;

@Command(
        name = "list",
        description = "Prints the names of all keyspaces, one a line.",
        footer = {"", "Examples:", "  kvctl keyspace list"})
final class KeyspaceListCommand extends Subcommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        for (Keyspace keyspace : client.keyspaces().list().keyspaces()) {
            streams.line(wantsJson() ? KeyspaceFormatter.json(keyspace) : keyspace.name());
        }
        return ExitCode.DONE;
    }
}
