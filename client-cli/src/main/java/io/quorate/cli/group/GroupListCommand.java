package io.quorate.cli.group;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.status.GroupView;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;

@Command(
        name = "list",
        description = "Shows all groups with their leaders.",
        footer = {
            "",
            "This works without a majority, too. LAG is how many log entries the slowest member",
            "that answers still has to apply. The keyspace * stands for all those of group 1.",
            "",
            "Examples:",
            "  kvctl group list"
        })
final class GroupListCommand extends Subcommand {

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        List<GroupView> groups = GroupView.require(client, globals().endpoints());
        if (wantsJson()) {
            for (GroupView group : groups) {
                streams.line(group.fields(new Json().object()).end().toString());
            }
        } else {
            GroupView.print(groups, streams);
        }
        return ExitCode.DONE;
    }
}
