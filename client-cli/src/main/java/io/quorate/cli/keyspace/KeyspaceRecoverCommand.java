package io.quorate.cli.keyspace;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.RecoveryResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

@Command(
        name = "recover",
        description = "Makes a quorum keyspace stop waiting for lost replicas.",
        footer = {
            "",
            "A quorum keyspace waits for a removed replica if no other one is known to have its",
            "keys. Start that node again if its disk exists. Otherwise give it up with this",
            "command. Without --accept-data-loss it only says what may be lost, and the exit code",
            "is then 1 if there is a replica to give up.",
            "",
            "Examples:",
            "  kvctl keyspace recover carts",
            "  kvctl keyspace recover carts --accept-data-loss"
        })
final class KeyspaceRecoverCommand extends NamedKeyspaceCommand {

    @Option(
            names = "--accept-data-loss",
            description = "Give the replicas up, with the writes that only they have.")
    private boolean accepts;

    @Override
    protected int run(KvClient client) throws IOException {
        RecoveryResult result =
                accepts
                        ? client.keyspaces().recoverWithDataLoss(name)
                        : client.keyspaces().checkRecovery(name);
        if (wantsJson()) printJson(json -> fields(json, result));
        else print(result, streams());
        return accepts || result.givenUp().isEmpty()
                ? ExitCode.DONE
                : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private void print(RecoveryResult result, Streams streams) throws IOException {
        if (result.givenUp().isEmpty()) {
            streams.line(name + " waits for no removed replica that is down.");
        } else {
            String verb = accepts ? "Gave up " : "This would give up ";
            String others =
                    result.remaining().isEmpty()
                            ? "none is up"
                            : String.join(", ", result.remaining());
            String loss =
                    "That loses every write of %s that is on none of the others (%s)"
                            .formatted(name, others);
            String lost = String.join(", ", result.givenUp());
            streams.line(verb + lost + ". " + loss + ", and this may be all of them.");
            if (!accepts) streams.line("Nothing was changed. To go on, add --accept-data-loss.");
        }
        if (result.awaited().isEmpty()) return;
        streams.line(
                "Down, and still members: "
                        + String.join(", ", result.awaited())
                        + ". No replica can join until you start, remove or replace them.");
    }

    private void fields(Json json, RecoveryResult result) {
        json.field("accepted", accepts)
                .field("given_up", result.givenUp())
                .field("remaining", result.remaining())
                .field("awaited", result.awaited())
                .header(result.header());
    }
}
