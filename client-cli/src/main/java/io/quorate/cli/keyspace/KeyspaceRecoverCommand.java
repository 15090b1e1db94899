package io.quorate.cli.keyspace;

import io.quorate.cli.base.Poller;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RecoveryResult;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

@Command(
        name = "recover",
        description = "Makes a keyspace go on without its lost replicas.",
        footer = {
            "",
            "A quorum keyspace waits for a removed replica if no other one is known to have its",
            "keys. Start that node again if its disk exists. Otherwise give it up with this",
            "command. It also waits if all its replicas have lost data, as by damaged stores. It",
            "then goes on with the keys that are left, and the damaged files are deleted.",
            "",
            "A placed keyspace or a partition that has lost all its replicas serves nothing. This",
            "command begins it again, empty, with the limits of its creation. Its leases, watches",
            "and sessions end. To go on from a backup instead, delete the keyspace and restore it.",
            "A group whose stores are all damaged can be deleted only after this command.",
            "",
            "Without --accept-data-loss the command only says what may be lost, and the exit code",
            "is then 1 if there is something to give up.",
            "",
            "Examples:",
            "  kvctl keyspace recover carts",
            "  kvctl keyspace recover carts --accept-data-loss"
        })
final class KeyspaceRecoverCommand extends NamedKeyspaceCommand {

    private static final long RETRY_NANOS = 20_000_000;

    @Option(
            names = "--accept-data-loss",
            description = "Give up the lost replicas, with the writes that only they have.")
    private boolean accepts;

    @Override
    protected int run(KvClient client) throws IOException {
        RecoveryResult result =
                accepts
                        ? client.keyspaces().recoverWithDataLoss(name)
                        : client.keyspaces().checkRecovery(name);
        if (accepts) awaitService(client, result.lostGroups());
        if (wantsJson()) printJson(json -> fields(json, result));
        else print(result, streams());
        boolean losesNothing =
                result.givenUp().isEmpty() && result.lostGroups().isEmpty() && !result.incomplete();
        return accepts || losesNothing ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    /**
     * Waits until the consensus groups that {@code keyspace recover} has recreated answer requests.
     * For a moment after that command, a member may still report the groups as lost.
     */
    private void awaitService(KvClient client, List<Integer> groups) {
        long deadline = System.nanoTime() + globals().timeout().toNanos();
        if (!groups.isEmpty())
            Poller.untilDeadline(RETRY_NANOS, deadline).await(() -> !isStillLost(client));
    }

    private boolean isStillLost(KvClient client) {
        try {
            client.keyspaces().describe(name);
            return false;
        } catch (KvException why) {
            return why.reason() == Reason.KEYSPACE_LOST;
        }
    }

    private void printLostGroups(List<Integer> groups, Streams streams) throws IOException {
        for (int group : groups)
            streams.line(
                    "Group %d of %s has lost all its replicas, and %s again, empty."
                            .formatted(group, name, accepts ? "has begun" : "would begin"));
        if (!accepts) streams.line("Nothing was changed. To go on, add --accept-data-loss.");
    }

    private void print(RecoveryResult result, Streams streams) throws IOException {
        if (!result.lostGroups().isEmpty()) {
            printLostGroups(result.lostGroups(), streams);
        } else if (result.incomplete() && result.givenUp().isEmpty()) {
            streams.line(
                    "Every replica of %s has lost data. The keys that none of them has %s absent."
                            .formatted(name, accepts ? "are now" : "would become"));
            if (!accepts) streams.line("Nothing was changed. To go on, add --accept-data-loss.");
        } else if (result.givenUp().isEmpty()) {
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
                .field("awaited", result.awaited());
        if (!result.lostGroups().isEmpty()) json.numbers("lost_groups", result.lostGroups());
        if (result.incomplete()) json.field("incomplete", true);
        json.header(result.header());
    }
}
