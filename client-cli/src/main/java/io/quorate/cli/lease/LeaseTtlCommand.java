package io.quorate.cli.lease;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.LeaseResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "ttl",
        description = "Shows how long a lease still lasts, and its time to live.",
        footer = {"", "Examples:", "  kvctl lease ttl 17"})
final class LeaseTtlCommand extends KeyspaceScopedCommand {

    @Parameters(
            index = "0",
            paramLabel = "ID",
            converter = LeaseIdConverter.class,
            description = "The id of the lease.")
    private long id;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        LeaseResult lease = inGroup(client).leases().timeToLive(id);
        streams.line(wantsJson() ? LeaseFormatter.json(lease) : LeaseFormatter.describe(lease));
        return ExitCode.DONE;
    }
}
