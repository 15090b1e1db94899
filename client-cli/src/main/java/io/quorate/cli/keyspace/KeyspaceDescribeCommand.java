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
        name = "describe",
        description = "Shows what a keyspace holds, and its limits.",
        footer = {"", "Examples:", "  kvctl keyspace describe orders"})
final class KeyspaceDescribeCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        KeyspaceResult result = client.keyspaces().describe(name);
        streams.line(KeyspaceFormatter.text(result, wantsJson()));
        String node = result.header().node();
        if (!wantsJson()
                && result.keyspace()
                        .ring()
                        .filter(it -> !it.replicas().contains(node))
                        .isPresent()) {
            streams.flush();
            streams.err()
                    .println(
                            "kvctl keyspace describe: the keys and bytes are those on "
                                    + node
                                    + ", which is not a replica. 'kvctl range --count' counts"
                                    + " the keyspace's keys.");
        }
        boolean waits = result.keyspace().ring().filter(it -> !it.awaited().isEmpty()).isPresent();
        if (waits && !wantsJson()) {
            streams.line(
                    "Start the nodes that it waits for. If they are lost, see 'kvctl keyspace"
                            + " recover "
                            + name
                            + "'.");
        }
        return ExitCode.DONE;
    }
}
