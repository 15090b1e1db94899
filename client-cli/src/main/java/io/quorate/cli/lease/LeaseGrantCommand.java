package io.quorate.cli.lease;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.LeaseResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;

@Command(
        name = "grant",
        description = "Grants a lease and prints its id.",
        footer = {"", "Examples:", "  kvctl lease grant 30s", "  kvctl lease grant --id 17 5m"})
final class LeaseGrantCommand extends KeyspaceScopedCommand {

    @Parameters(
            index = "0",
            paramLabel = "TTL",
            description = "How long the lease lasts if nobody renews it: 1s to 720h.")
    private Duration ttl;

    @Option(
            names = "--id",
            paramLabel = "ID",
            converter = LeaseIdConverter.class,
            defaultValue = "0",
            description = "The id of the lease. Default: a new id that the cluster chooses")
    private long id;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        LeaseResult lease = inGroup(client).leases().grant(id, ttl);
        streams.line(wantsJson() ? LeaseFormatter.json(lease) : Long.toString(lease.lease()));
        return ExitCode.DONE;
    }
}
