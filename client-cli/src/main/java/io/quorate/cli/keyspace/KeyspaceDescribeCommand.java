package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.Ring;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.Optional;

@Command(
        name = "describe",
        description = "Shows what a keyspace holds, and its limits.",
        footer = {"", "Examples:", "  kvctl keyspace describe orders"})
final class KeyspaceDescribeCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        KeyspaceResult result = client.keyspaces().describe(name);
        KeyspaceFormatter.print(this, result, streams);
        Optional<Ring> waiting = result.keyspace().ring().filter(it -> !it.awaited().isEmpty());
        if (waiting.isPresent() && !wantsJson()) {
            streams.line(
                    "Start the nodes that it waits for. If they are lost, "
                            + (waiting.get().target().isPresent()
                                            && waiting.get().leaving().isEmpty()
                                    ? "replace them, or alter the keyspace to do without them."
                                    : "see 'kvctl keyspace recover " + name + "'."));
        }
        return ExitCode.DONE;
    }
}
