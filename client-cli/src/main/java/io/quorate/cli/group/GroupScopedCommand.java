package io.quorate.cli.group;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.cli.status.GroupView;
import io.quorate.client.KvClient;

import picocli.CommandLine.Parameters;

import java.io.IOException;

/** A subcommand whose first argument names a group. */
abstract class GroupScopedCommand extends Subcommand {

    @Parameters(
            index = "0",
            paramLabel = "GROUP",
            description = "The number of the group, or the name of a keyspace in it.")
    private String name;

    /** Does the command's work with a client of that group. */
    abstract void run(GroupView group, KvClient there, Streams streams) throws IOException;

    @Override
    protected final int run(KvClient client, Streams streams) throws IOException {
        int number = name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : client.groups().of(name);
        for (GroupView group : GroupView.require(client, globals().endpoints())) {
            if (group.number() != number) continue;
            run(group, client.inGroup(number), streams);
            return ExitCode.DONE;
        }
        printError("NO_GROUP", "there is no consensus group " + name + ". See 'kvctl group list'");
        return ExitCode.NOT_FOUND_OR_REFUSED;
    }
}
