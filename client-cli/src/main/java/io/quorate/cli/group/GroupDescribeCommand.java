package io.quorate.cli.group;

import io.quorate.cli.member.MemberWriteQuorumCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.status.ClusterView;
import io.quorate.cli.status.GroupView;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.cli.status.StatusCommand;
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
final class GroupDescribeCommand extends GroupScopedCommand {

    @Override
    void run(GroupView group, KvClient there, Streams streams) throws IOException {
        MemberStatuses cluster = MemberStatuses.fetch(there, globals().endpoints());
        int writeQuorum =
                cluster.statuses().stream()
                        .max(ClusterView.MOST_UP_TO_DATE)
                        .map(MemberStatus::writeQuorum)
                        .orElse(0);
        if (wantsJson()) {
            Json json = group.fields(new Json().object());
            if (writeQuorum > 0) json.field("write_quorum", writeQuorum);
            streams.line(StatusCommand.members(json, cluster).end().toString());
            return;
        }
        GroupView.print(List.of(group), streams);
        streams.line("");
        StatusCommand.table(cluster).print(streams);
        MemberWriteQuorumCommand.print(writeQuorum, streams);
    }
}
