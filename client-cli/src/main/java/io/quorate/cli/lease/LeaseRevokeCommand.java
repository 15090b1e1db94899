package io.quorate.cli.lease;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.base.LeaseIdConverter;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.DeleteResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "revoke",
        description = "Ends a lease now, and deletes the keys that are attached to it.",
        footer = {"", "Examples:", "  kvctl lease revoke 17"})
final class LeaseRevokeCommand extends KeyspaceScopedCommand {

    @Parameters(
            index = "0",
            paramLabel = "ID",
            converter = LeaseIdConverter.class,
            description = "The id of the lease.")
    private long id;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        DeleteResult revoked = inGroup(client).leases().revoke(id);
        if (wantsJson()) {
            var json = new Json().object().field("lease", id).field("deleted", revoked.count());
            streams.line(json.header(revoked.header()).end().toString());
        } else {
            streams.line("revoked, " + revoked.count() + " keys removed");
        }
        return ExitCode.DONE;
    }
}
