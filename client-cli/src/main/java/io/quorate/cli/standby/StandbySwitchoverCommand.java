package io.quorate.cli.standby;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

@Command(
        name = "switchover",
        description = "Makes a standby site the primary one while both are up. Nothing is lost.",
        footer = {
            "",
            "The old primary site becomes the standby. Sessions, watches and locks go on. The",
            "command ends when all consensus groups have switched. Quorum keyspaces serve from",
            "their old replicas until they have moved.",
            "",
            "Examples:",
            "  kvctl standby switchover west"
        })
final class StandbySwitchoverCommand extends SiteChangeCommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        client.standby().switchOver(site);
        Optional<Standby.Status> status = awaitPrimary(client.standby()::status, 0, streams);
        if (status.isEmpty()) return ExitCode.UNREACHABLE;
        List<String> moving = status.get().movingKeyspaces();
        if (wantsJson()) {
            streams.line(
                    new Json()
                            .object()
                            .field("primary", site)
                            .field("moving_keyspaces", moving)
                            .header(status.get().header())
                            .end()
                            .toString());
        } else {
            streams.line(site + " is the primary site");
            if (!moving.isEmpty())
                streams.line(
                        "keep the old site up until these have moved: "
                                + String.join(", ", moving));
        }
        return ExitCode.DONE;
    }
}
