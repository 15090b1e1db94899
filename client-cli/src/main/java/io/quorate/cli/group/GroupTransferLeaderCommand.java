package io.quorate.cli.group;

import io.quorate.cli.output.Streams;
import io.quorate.cli.status.GroupView;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "transfer-leader",
        description = "Makes another member the leader of one group.",
        footer = {
            "",
            "The members spread the leaders again when a group is created or a voter comes back.",
            "",
            "Examples:",
            "  kvctl group transfer-leader 2",
            "  kvctl group transfer-leader orders n2"
        })
final class GroupTransferLeaderCommand extends GroupScopedCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            defaultValue = "",
            description = TransferLeaderCommand.SUCCESSOR)
    private String successor;

    @Override
    void run(GroupView group, KvClient there, Streams streams) throws IOException {
        streams.line(TransferLeaderCommand.transfer(there, successor, globals()));
    }
}
