package io.quorate.cli.standby;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

@Command(
        name = "standby",
        description = "Shows the sites, and moves the cluster to a standby site.",
        subcommands = {
            StandbyStatusCommand.class,
            StandbyCommand.Switchover.class,
            StandbyPromoteCommand.class,
            LossesCommand.class
        },
        footer = {
            "",
            "A standby site is a set of learners that were started with another 'kvd --site'.",
            "",
            "Examples:",
            "  kvctl standby status",
            "  kvctl standby switchover west",
            "  kvctl standby promote west"
        })
public final class StandbyCommand extends CommandGroup {

    @Command(
            name = "switchover",
            description =
                    "Makes a standby site the primary one while both are up. Nothing is lost.",
            footer = {
                "",
                "The old primary site becomes the standby. Sessions, watches and locks go on. The",
                "command ends when all consensus groups have switched. Quorum keyspaces serve from",
                "their old replicas until they have moved.",
                "",
                "Examples:",
                "  kvctl standby switchover west"
            })
    static final class Switchover extends SiteChangeCommand {

        @Override
        protected int run(KvClient client) throws IOException {
            client.standby().switchOver(site);
            Optional<Standby.Status> status = awaitPrimary(client.standby()::status, 0);
            if (status.isEmpty()) return ExitCode.UNREACHABLE;
            List<String> moving = status.get().movingKeyspaces();
            Header header = status.get().header();
            print(
                    site + " is the primary site",
                    json ->
                            json.field("primary", site)
                                    .field("moving_keyspaces", moving)
                                    .header(header));
            if (!wantsJson())
                streams().listLine("keep the old site up until these have moved", moving);
            return ExitCode.DONE;
        }
    }
}
