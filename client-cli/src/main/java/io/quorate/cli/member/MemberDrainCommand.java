package io.quorate.cli.member;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.base.Subcommand;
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

    @Parameters(paramLabel = "NAME", description = "The id of a member.")
    private String name;

    @Option(names = "--wait", description = "Wait until the member has no such replica.")
    private boolean waits;

    @Option(names = "--cancel", description = "Let the member take replicas again.")
    private boolean cancels;

    @Override
    protected int run(KvClient client) throws IOException {
        if (cancels) {
            rejectOptions("with --cancel", "--wait");
            return print(
                    name + " takes replicas again", client.placement().cancelDrain(name).header());
        }
        Header begun = client.placement().drain(name).header();
        if (!waits) return print("draining " + name + ": see 'kvctl placement'", begun);
        var drained = new PlacementWait(this, client).until(status -> status.groupsOn(name));
        return drained.isPresent() ? print("drained " + name, begun) : Interruption.EXIT_CODE;
    }

    private int print(String text, Header header) throws IOException {
        return print(
                text,
                json ->
                        json.field("member", name)
                                .field("draining", !cancels)
                                .field("empty", waits)
                                .header(header));
    }
}
