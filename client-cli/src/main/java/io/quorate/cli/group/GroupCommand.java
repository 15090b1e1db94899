package io.quorate.cli.group;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.member.MemberWriteQuorumCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.status.GroupView;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.cli.status.PlacedGroups;
import io.quorate.cli.status.StatusCommand;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.MemberStatus;
import io.quorate.client.Partitioning;
import io.quorate.client.Placement;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;

@Command(
        name = "group",
        description = "Shows the consensus groups, and moves their leaders and replicas.",
        subcommands = {
            GroupCommand.ListAll.class,
            GroupCommand.Describe.class,
            GroupCommand.TransferLeader.class,
            GroupCommand.SetCopies.class,
            GroupMoveCommand.class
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

    /**
     * The maximum number of replicas of a consensus group. The limit does not apply to a group that
     * is replicated on all members.
     */
    public static final int COPIES_MAX = 7;

    /** A command whose first argument names a group. */
    abstract static class Named extends Subcommand {

        @Parameters(
                index = "0",
                paramLabel = "GROUP",
                description = "The number of the group, or the name of a keyspace in it.")
        String name;

        final int number(KvClient client) {
            List<Integer> all = numbers(client);
            if (all.size() == 1) return all.getFirst();
            throw usageError(
                    "the keyspace '%s' is partitioned: name one of its groups, %d to %d"
                            .formatted(name, all.getFirst(), all.getLast()));
        }

        /**
         * Resolves the GROUP argument to group numbers. The name of a partitioned keyspace resolves
         * to one group per partition. Any other argument resolves to a single group.
         */
        final List<Integer> numbers(KvClient client) {
            if (name.matches("[0-9]{1,9}")) return List.of(Integer.parseInt(name));
            return client.keyspaces()
                    .partitioning(name)
                    .map(Partitioning::groups)
                    .orElseGet(() -> List.of(client.groups().of(name)));
        }
    }

    abstract static class OfGroup extends Named {

        /** Runs the command with a client of the named group, and returns the exit code. */
        abstract int run(GroupView group, KvClient there) throws IOException;

        @Override
        protected final int run(KvClient client) throws IOException {
            int number = number(client);
            for (GroupView group : GroupView.require(client, globals().endpoints())) {
                if (group.number() == number) return run(group, client.inGroup(number));
            }
            for (Placement.Group group : PlacedGroups.of(client)) {
                if (group.number() != number) continue;
                Reason reason = group.isLost() ? Reason.KEYSPACE_LOST : Reason.NO_LEADER;
                printError(reason.name(), Outcome.NOT_DONE, PlacedGroups.whySilent(group));
                return ExitCode.UNREACHABLE;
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
                printUnreachable(client, groups);
            }
            return ExitCode.DONE;
        }

        private void printUnreachable(KvClient client, List<GroupView> listed) throws IOException {
            for (Placement.Group group : PlacedGroups.of(client)) {
                if (listed.stream().anyMatch(view -> view.number() == group.number())) continue;
                if (group.isLost()) streams().line(PlacedGroups.whySilent(group));
                else
                    streams()
                            .line(
                                    "No replica of group %d (%s) answers. They are on %s."
                                            .formatted(
                                                    group.number(),
                                                    group.keyspace(),
                                                    String.join(", ", group.replicas())));
            }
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
            MemberStatuses cluster =
                    MemberStatuses.ofGroup(there, group.number(), globals().endpoints());
            int writeQuorum = cluster.mostUpToDate().map(MemberStatus::writeQuorum).orElse(0);
            if (wantsJson()) {
                return printJson(json -> {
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

    @Command(
            name = "set-copies",
            description = "Sets on how many members a group lives.",
            footer = {
                "",
                "A group on all members becomes a placed one, and stays one. The planner then",
                "adds or removes replicas, one at a time. Group 1 is always on all members.",
                "The name of a partitioned keyspace stands for all its groups.",
                "",
                "Examples:",
                "  kvctl group set-copies orders 3"
            })
    static final class SetCopies extends Named {

        @Parameters(index = "1", paramLabel = "N", description = "From 1 to 7.")
        private int copies;

        @Override
        protected int run(KvClient client) throws IOException {
            checkRange("N", copies, 1, COPIES_MAX);
            for (int group : numbers(client)) {
                Header header = client.placement().setCopies(group, copies).header();
                print(
                        "set the copies of group "
                                + group
                                + " to "
                                + copies
                                + ": see 'kvctl placement'",
                        json -> json.field("number", group).field("copies", copies).header(header));
            }
            return ExitCode.DONE;
        }
    }
}
