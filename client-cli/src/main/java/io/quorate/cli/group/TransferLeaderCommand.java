package io.quorate.cli.group;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Subcommand;
import io.quorate.client.KvClient;
import io.quorate.client.TransferResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "transfer-leader",
        description = "Makes another member the leader.",
        footer = {
            "",
            "The leader brings the other member up to date, and then hands over. Writes wait for a",
            "few milliseconds. You need not do this before you stop a leader: on SIGTERM it hands",
            "over by itself. This is about group 1; 'kvctl group transfer-leader' is for others.",
            "",
            "Examples:",
            "  kvctl transfer-leader          to the voter that has most of the log",
            "  kvctl transfer-leader n2"
        })
public final class TransferLeaderCommand extends Subcommand {

    static final String SUCCESSOR =
            "The id of the voter that becomes the leader. Default: the voter that has most of the"
                    + " log";

    @Parameters(arity = "0..1", paramLabel = "NAME", description = SUCCESSOR)
    private String name = "";

    @Override
    protected int run(KvClient client) throws IOException {
        return transfer(this, client, name);
    }

    /** Changes the leader of the client's group, and prints the new leader. */
    static int transfer(Subcommand command, KvClient client, String to) throws IOException {
        TransferResult result = Futures.await(client.cluster().transferLeadership(to));
        return command.print(
                result.leader() + " leads",
                json -> json.field("leader", result.leader()).header(result.header()));
    }
}
