package io.quorate.cli.member;

import io.quorate.client.ChangeResult;
import io.quorate.client.CheckResult;
import io.quorate.client.ClusterChanges;
import io.quorate.client.ClusterChecks;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "add",
        description = "Adds members. They vote once they have caught up.",
        footer = {
            "",
            "Several members are added as one change. Start each new node with 'kvd --join',",
            "before or after this command. Without --wait, kvctl prints the command that starts",
            "it.",
            "",
            "Examples:",
            "  kvctl member add n4=10.0.0.4:7201",
            "  kvctl member add n4=10.0.0.4:7201 n5=10.0.0.5:7201 --wait --timeout 1m",
            "  kvctl member add --learner n4=10.0.0.4:7201"
        })
final class MemberAddCommand extends CheckedMemberChangeCommand {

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
    CompletableFuture<ChangeResult> change(ClusterChanges changes) {
        Map<String, String> addresses = addresses(members);
        return learner ? changes.addLearners(addresses) : changes.addVoters(addresses);
    }

    @Override
    CompletableFuture<CheckResult> check(ClusterChecks checks) {
        Map<String, String> addresses = addresses(members);
        return learner ? checks.addLearners(addresses) : checks.addVoters(addresses);
    }

    @Override
    String summary() {
        return "added " + String.join(", ", addresses(members).keySet());
    }

    @Override
    String nextStep(KvClient client) {
        return joinCommands(client, addresses(members), site -> !learner && site.isPrimary());
    }
}
