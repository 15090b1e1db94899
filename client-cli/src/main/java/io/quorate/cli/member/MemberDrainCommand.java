package io.quorate.cli.member;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.base.WaitLimit;
import io.quorate.cli.placement.PlacementWait;
import io.quorate.client.Header;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "drain",
        description =
                "Moves the replicas of placed groups and quorum keyspaces away from a member.",
        footer = {
            "",
            "The member serves on meanwhile, and gets no new replicas. Remove it when it is empty.",
            "If it votes in group 1, a learner of its site gets that vote.",
            "A replica stays if no other member can take it: 'kvctl placement' shows why.",
            "",
            "Examples:",
            "  kvctl member drain n4 --wait",
            "  kvctl member drain n4 --cancel"
        })
final class MemberDrainCommand extends Subcommand {

    private enum State {
        SERVING,
        DRAINING,
        EMPTY
    }

    @Parameters(paramLabel = "NAME", description = "The id of a member.")
    private String name;

    @Option(
            names = "--wait",
            description =
                    "Wait until the member has no such replica."
                            + " If --timeout is given and ends before that, the exit code is 3.")
    private boolean waits;

    @Option(names = "--cancel", description = "Let the member take replicas again.")
    private boolean cancels;

    @Override
    protected int run(KvClient client) throws IOException {
        if (cancels) {
            rejectOptions("with --cancel", "--wait");
            return print(
                    name + " takes replicas again",
                    State.SERVING,
                    client.placement().cancelDrain(name).header());
        }
        var limit = new WaitLimit(this);
        Header begun = client.placement().drain(name).header();
        String draining = "draining " + name + ": see 'kvctl placement'";
        if (!waits) return print(draining, State.DRAINING, begun);
        if (new PlacementWait(this, client, limit)
                .until(status -> status.groupsOn(name))
                .isPresent()) return print("drained " + name, State.EMPTY, begun);
        if (!wasInterrupted()) print(draining, State.DRAINING, begun);
        return limit.giveUp("kvctl placement");
    }

    private int print(String text, State state, Header header) throws IOException {
        return print(
                text,
                json ->
                        json.field("member", name)
                                .field("draining", state != State.SERVING)
                                .field("empty", state == State.EMPTY)
                                .header(header));
    }
}
