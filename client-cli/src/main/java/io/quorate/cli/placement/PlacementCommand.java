package io.quorate.cli.placement;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.standby.RecoverCommand;
import io.quorate.client.ChangeResult;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "placement",
        description = "Shows which members hold the placed groups, and their moves.",
        subcommands = {
            PlacementCommand.Pause.class,
            PlacementCommand.Resume.class,
            PlacementCommand.Voters.class,
            RecoverCommand.class
        },
        footer = {
            "",
            "A placed group lives on only some of the members. The planner moves its replicas when",
            "a member joins, is lost, is drained or fills its disk. In the map, L is the leader, o",
            "another voter, s a standby, + a replica being made, and - one that is leaving.",
            "",
            "Examples:",
            "  kvctl keyspace create logs --copies 3",
            "  kvctl placement",
            "  kvctl placement -o json",
            "  kvctl placement pause"
        })
public final class PlacementCommand extends Subcommand {

    @Override
    protected int run(KvClient client) throws IOException {
        Placement.Status status = client.placement().status();
        if (wantsJson()) return printJson(json -> PlacementFormatter.fields(json, status));
        PlacementFormatter.print(status, streams());
        return ExitCode.DONE;
    }

    @Command(
            name = "pause",
            description = "Keeps the planner from beginning or cancelling moves.",
            footer = {
                "",
                "Open moves go on, and 'kvctl group move' still works. The planner does not",
                "replace lost replicas either, until you resume it.",
                "",
                "Examples:",
                "  kvctl placement pause"
            })
    static final class Pause extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            ChangeResult result = client.placement().pause();
            return print(
                    "paused the planner",
                    json -> json.field("paused", true).header(result.header()));
        }
    }

    @Command(
            name = "resume",
            description = "Ends a pause of the planner.",
            footer = {"", "Examples:", "  kvctl placement resume"})
    static final class Resume extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            ChangeResult result = client.placement().resume();
            return print(
                    "resumed the planner",
                    json -> json.field("paused", false).header(result.header()));
        }
    }

    @Command(
            name = "voters",
            description = "Makes the planner keep a number of voters in group 1.",
            footer = {
                "",
                "The planner then gives the vote of a dead or draining member to a learner. All",
                "other members become learners, so that group 1 stays fast in a large cluster.",
                "",
                "Examples:",
                "  kvctl placement voters 5"
            })
    static final class Voters extends Subcommand {

        private static final int VOTERS_MAX = 9;

        @Parameters(
                paramLabel = "N",
                description = "At most 9. With 0, only a drain moves a vote of group 1.")
        private int voters;

        @Override
        protected int run(KvClient client) throws IOException {
            checkRange("N", voters, 0, VOTERS_MAX);
            ChangeResult result = client.placement().setVoters(voters);
            return print(
                    PlacementFormatter.voters(voters),
                    json -> json.field("voters", voters).header(result.header()));
        }
    }
}
