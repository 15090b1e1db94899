package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "alter",
        description =
                "Changes limits of a keyspace. Limits that you do not name stay as they" + " are.",
        footer = {
            "",
            "Examples:",
            "  kvctl keyspace alter orders --max-bytes 0     no limit on bytes"
        })
final class KeyspaceAlterCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name;

    @Mixin private KeyspaceOptions options;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        KeyspaceResult result = client.keyspaces().alter(name, options.limits());
        streams.line(KeyspaceFormatter.text(result, wantsJson()));
        return ExitCode.DONE;
    }
}
