package io.quorate.cli.member;

import io.quorate.client.ChangeResult;
import io.quorate.client.CheckResult;
import io.quorate.client.ClusterChanges;
import io.quorate.client.ClusterChecks;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "remove",
        description = "Removes members. Their ids cannot be used again.",
        footer = {
            "",
            "Stop the node when the change is complete. If you remove the leader, it leads until",
            "then and another member takes over. To cancel the addition of a member that is still",
            "catching up, remove it.",
            "",
            "Examples:",
            "  kvctl member remove n2"
        })
final class MemberRemoveCommand extends CheckedMemberChangeCommand {

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The id of a member.")
    private List<String> names;

    @Override
    CompletableFuture<ChangeResult> change(ClusterChanges changes) {
        return changes.remove(names);
    }

    @Override
    CompletableFuture<CheckResult> check(ClusterChecks checks) {
        return checks.remove(names);
    }

    @Override
    String summary() {
        return "removed " + String.join(", ", names);
    }
}
