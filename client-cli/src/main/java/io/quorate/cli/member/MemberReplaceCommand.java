package io.quorate.cli.member;

import io.quorate.client.ChangeResult;
import io.quorate.client.CheckResult;
import io.quorate.client.ClusterChanges;
import io.quorate.client.ClusterChecks;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "replace",
        description = "Removes a member and adds another in its place, as one change.",
        footer = {
            "",
            "Use this for a node that is gone for good or has lost its disk. The old member counts",
            "until the new one has caught up. Start the new node with 'kvd --join' and a new id.",
            "Without --wait, kvctl prints the command that starts it.",
            "",
            "Examples:",
            "  kvctl member replace n2 n5=10.0.0.5:7201"
        })
final class MemberReplaceCommand extends CheckedMemberChangeCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The id of the member to remove.")
    private String name;

    @Parameters(
            index = "1",
            paramLabel = "NEW=HOST:PORT",
            description =
                    "The id of the new member, and the address at which the other members reach"
                            + " it (kvd --peer-listen).")
    private String replacement;

    private Map<String, String> address() {
        return addresses(List.of(replacement));
    }

    @Override
    CompletableFuture<ChangeResult> change(ClusterChanges changes) {
        var address = address().entrySet().iterator().next();
        return changes.replace(name, address.getKey(), address.getValue());
    }

    @Override
    CompletableFuture<CheckResult> check(ClusterChecks checks) {
        var address = address().entrySet().iterator().next();
        return checks.replace(name, address.getKey(), address.getValue());
    }

    @Override
    String summary() {
        return "replaced " + name + " by " + address().keySet().iterator().next();
    }

    @Override
    String nextStep(KvClient client) {
        return joinCommands(
                client,
                address(),
                site -> site.members().stream().anyMatch(member -> member.id().equals(name)));
    }
}
