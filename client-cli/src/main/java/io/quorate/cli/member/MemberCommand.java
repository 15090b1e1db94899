package io.quorate.cli.member;

import io.quorate.cli.base.CommandGroup;
import io.quorate.client.ChangeResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "member",
        description = "Shows and changes the members of the cluster.",
        subcommands = {
            MemberListCommand.class,
            MemberCanStopCommand.class,
            MemberCommand.Add.class,
            MemberDrainCommand.class,
            MemberCommand.Remove.class,
            MemberCommand.Replace.class,
            MemberCommand.Promote.class,
            MemberCommand.Update.class,
            MemberWriteQuorumCommand.class
        },
        footer = {
            "",
            "The leader accepts a change, and the cluster then completes it, even if another",
            "member becomes the leader. New voters first receive the log, and vote once they have",
            "caught up. The leader refuses a change that would stop a keyspace; --dry-run shows",
            "how it checks each. The id of a removed member cannot be used again: replace a node",
            "that lost its disk by one with a new id.",
            "",
            "Examples:",
            "  kvctl member list",
            "  kvctl member add n4=10.0.0.4:7201",
            "  kvctl member replace n2 n5=10.0.0.5:7201",
            "  kvctl member update n1=10.1.0.1:7201"
        })
public final class MemberCommand extends CommandGroup {

    @Command(
            name = "add",
            description = "Adds members. They vote once they have caught up.",
            footer = {
                "",
                "Several members are added as one change. Start each new node with 'kvd --join',",
                "before or after this command. Without --wait, kvctl prints the command that"
                        + " starts",
                "it.",
                "",
                "Examples:",
                "  kvctl member add n4=10.0.0.4:7201",
                "  kvctl member add n4=10.0.0.4:7201 n5=10.0.0.5:7201 --wait --timeout 1m",
                "  kvctl member add --learner n4=10.0.0.4:7201"
            })
    static final class Add extends CheckedMemberChangeCommand {

        @Parameters(
                arity = "1..*",
                paramLabel = "NAME=HOST:PORT",
                description =
                        "The new id, and the address at which the other members reach the node (kvd"
                                + " --peer-listen).")
        private List<String> members;

        @Option(
                names = "--learner",
                description = "Add the members as learners, which receive the log and do not vote.")
        private boolean learner;

        @Override
        Change change() {
            Map<String, String> added = addresses(members);
            return new Change(
                    "added " + String.join(", ", added.keySet()),
                    changes -> learner ? changes.addLearners(added) : changes.addVoters(added),
                    checks -> learner ? checks.addLearners(added) : checks.addVoters(added));
        }

        @Override
        String nextStep(KvClient client) {
            return joinCommands(client, addresses(members), site -> !learner && site.isPrimary());
        }
    }

    @Command(
            name = "remove",
            description = "Removes members. Their ids cannot be used again.",
            footer = {
                "",
                "Stop the node when the change is complete. If you remove the leader, it"
                        + " leads until",
                "then and another member takes over. To cancel the addition of a member that"
                        + " is still",
                "catching up, remove it.",
                "",
                "Examples:",
                "  kvctl member remove n2"
            })
    static final class Remove extends CheckedMemberChangeCommand {

        @Parameters(arity = "1..*", paramLabel = "NAME", description = "The id of a member.")
        private List<String> names;

        @Override
        Change change() {
            return new Change(
                    "removed " + String.join(", ", names),
                    changes -> changes.remove(names),
                    checks -> checks.remove(names));
        }
    }

    @Command(
            name = "replace",
            description = "Removes a member and adds another in its place, as one change.",
            footer = {
                "",
                "Use this for a node that is gone for good or has lost its disk. The old member"
                        + " counts",
                "until the new one has caught up. Start the new node with 'kvd --join' and a"
                        + " new id.",
                "Without --wait, kvctl prints the command that starts it.",
                "",
                "Examples:",
                "  kvctl member replace n2 n5=10.0.0.5:7201"
            })
    static final class Replace extends CheckedMemberChangeCommand {

        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The id of the member to remove.")
        private String name;

        @Parameters(
                index = "1",
                paramLabel = "NEW=HOST:PORT",
                description =
                        "The id of the new member, and the address at which the other members reach"
                                + " it (kvd --peer-listen).")
        private String replacement;

        private Map.Entry<String, String> newMember() {
            return addresses(List.of(replacement)).entrySet().iterator().next();
        }

        @Override
        Change change() {
            Map.Entry<String, String> added = newMember();
            return new Change(
                    "replaced " + name + " by " + added.getKey(),
                    changes -> changes.replace(name, added.getKey(), added.getValue()),
                    checks -> checks.replace(name, added.getKey(), added.getValue()));
        }

        @Override
        String nextStep(KvClient client) {
            return joinCommands(
                    client,
                    Map.ofEntries(newMember()),
                    site -> site.members().stream().anyMatch(member -> member.id().equals(name)));
        }
    }

    @Command(
            name = "promote",
            description = "Turns learners into voters, once they have caught up.",
            footer = {"", "Examples:", "  kvctl member promote n4"})
    static final class Promote extends CheckedMemberChangeCommand {

        @Parameters(arity = "1..*", paramLabel = "NAME", description = "The id of a learner.")
        private List<String> names;

        @Override
        Change change() {
            return new Change(
                    "promoted " + String.join(", ", names),
                    changes -> changes.promote(names),
                    checks -> checks.promote(names));
        }
    }

    @Command(
            name = "update",
            description = "Gives members new peer addresses.",
            footer = {
                "",
                "Several members are updated as one change. A node that is started with",
                "'kvd --moved-to' needs no update: the leader records its address by itself."
                        + " Client",
                "addresses need none either, because each node announces its own.",
                "",
                "Examples:",
                "  kvctl member update n1=10.1.0.1:7201",
                "  kvctl member update n1=10.1.0.1:7201 n2=10.1.0.2:7201 n3=10.1.0.3:7201"
            })
    static final class Update extends MemberChangeCommand {

        @Parameters(
                arity = "1..*",
                paramLabel = "NAME=HOST:PORT",
                description =
                        "The id of a member, and the address at which the other members reach"
                                + " it from now on.")
        private List<String> members;

        @Override
        CompletableFuture<ChangeResult> request(KvClient client) {
            return client.cluster().update(addresses(members));
        }

        @Override
        String summary() {
            return "updated " + String.join(", ", addresses(members).keySet());
        }
    }
}
