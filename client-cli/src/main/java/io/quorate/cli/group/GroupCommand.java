package io.quorate.cli.group;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.member.MemberWriteQuorumCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.status.GroupView;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.cli.status.StatusCommand;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;

@Command(
        name = "group",
        description = "Shows the consensus groups, and moves their leaders.",
        subcommands = {
            GroupCommand.ListAll.class,
            GroupCommand.Describe.class,
            GroupCommand.TransferLeader.class
        },
        footer = {
            "",
            "Each group has its own log, leader, revisions and leases. Group 1 holds all keyspaces",
            "without a group of their own. Every other group holds one keyspace, and ends with it.",
            "",
            "Examples:",
            "  kvctl keyspace create orders --group new",
            "  kvctl group list",
            "  kvctl group describe orders",
            "  kvctl group transfer-leader orders n2"
        })
public final class GroupCommand extends CommandGroup {

    abstract static class OfGroup extends Subcommand {

        @Parameters(
                index = "0",
                paramLabel = "GROUP",
                description = "The number of the group, or the name of a keyspace in it.")
        private String name;

        /** Runs the command with a client of the named group, and returns the exit code. */
        abstract int run(GroupView group, KvClient there) throws IOException;

        @Override
        protected final int run(KvClient client) throws IOException {
            int number =
                    name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : client.groups().of(name);
            for (GroupView group : GroupView.require(client, globals().endpoints())) {
                if (group.number() == number) return run(group, client.inGroup(number));
            }
            String why = "there is no consensus group " + name + ". See 'kvctl group list'";
            return refuse("NO_GROUP", why);
        }
    }

    @Command(
            name = "list",
            description = "Shows all groups with their leaders.",
            footer = {
                "",
                "This works without a majority, too. LAG is how many log entries the slowest"
                        + " member",
                "that answers still has to apply. The keyspace * stands for all those of group 1.",
                "",
                "Examples:",
                "  kvctl group list"
            })
    static final class ListAll extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            List<GroupView> groups = GroupView.require(client, globals().endpoints());
            if (wantsJson()) {
                for (GroupView group : groups) printJson(group::fields);
            } else {
                GroupView.print(groups, streams());
            }
            return ExitCode.DONE;
        }
    }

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
    static final class Describe extends OfGroup {

        @Override
        int run(GroupView group, KvClient there) throws IOException {
            MemberStatuses cluster = MemberStatuses.fetch(there, globals().endpoints());
            int writeQuorum = cluster.mostUpToDate().map(MemberStatus::writeQuorum).orElse(0);
            if (wantsJson()) {
                return printJson(
                        json -> {
                            group.fields(json);
                            if (writeQuorum > 0) json.field("write_quorum", writeQuorum);
                            StatusCommand.members(json, cluster);
                        });
            }
            GroupView.print(List.of(group), streams());
            streams().line("");
            StatusCommand.table(cluster).print(streams());
            MemberWriteQuorumCommand.print(writeQuorum, streams());
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "transfer-leader",
            description = "Makes another member the leader of one group.",
            footer = {
                "",
                "The members spread the leaders again when a group is created or a voter"
                        + " comes back.",
                "",
                "Examples:",
                "  kvctl group transfer-leader 2",
                "  kvctl group transfer-leader orders n2"
            })
    static final class TransferLeader extends OfGroup {

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "NAME",
                description = TransferLeaderCommand.SUCCESSOR)
        private String successor = "";

        @Override
        int run(GroupView group, KvClient there) throws IOException {
            return TransferLeaderCommand.transfer(this, there, successor);
        }
    }
}
