package io.quorate.cli.lease;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;

import java.io.IOException;

@Command(
        name = "list",
        description = "Prints the ids of all leases, one a line.",
        footer = {"", "Examples:", "  kvctl lease list"})
final class LeaseListCommand extends KeyspaceScopedCommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        for (long lease : inGroup(client).leases().list().leases()) {
            streams.line(
                    wantsJson()
                            ? new Json().object().field("lease", lease).end().toString()
                            : Long.toString(lease));
        }
        return ExitCode.DONE;
    }
}
