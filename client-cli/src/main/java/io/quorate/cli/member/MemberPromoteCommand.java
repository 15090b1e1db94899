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
        name = "promote",
        description = "Turns learners into voters, once they have caught up.",
        footer = {"", "Examples:", "  kvctl member promote n4"})
final class MemberPromoteCommand extends CheckedMemberChangeCommand {

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The id of a learner.")
    private List<String> names;

    @Override
    CompletableFuture<ChangeResult> change(ClusterChanges changes) {
        return changes.promote(names);
    }

    @Override
    CompletableFuture<CheckResult> check(ClusterChecks checks) {
        return checks.promote(names);
    }

    @Override
    String summary() {
        return "promoted " + String.join(", ", names);
    }
}
