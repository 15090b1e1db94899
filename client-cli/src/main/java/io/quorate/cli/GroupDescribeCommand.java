package io.quorate.cli;

import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;

@Command(
        name = "describe",
        description = "Shows the role and progress of each member in one group.",
        footer = {
            "",
            "'kvctl status --help' explains the columns.",
            "",
            "Examples:",
            "  kvctl group describe 2",
            "  kvctl group describe orders -o json"
        })
final class GroupDescribeCommand extends OfOneGroup {

    @Override
    void run(GroupView group, KvClient there, Streams streams) throws IOException {
        Roll roll = Roll.call(there, globals().endpoints());
        int writeQuorum =
                roll.statuses().stream()
                        .max(ClusterView.KNOWS_MORE)
                        .map(MemberStatus::writeQuorum)
                        .orElse(0);
        if (wantsJson()) {
            Json json = group.fields(new Json().object());
            if (writeQuorum > 0) json.field("write_quorum", writeQuorum);
            streams.line(StatusCommand.members(json, roll).end().toString());
            return;
        }
        GroupView.print(List.of(group), streams);
        streams.line("");
        StatusCommand.table(roll).print(streams);
        MemberWriteQuorumCommand.print(writeQuorum, streams);
    }
}
