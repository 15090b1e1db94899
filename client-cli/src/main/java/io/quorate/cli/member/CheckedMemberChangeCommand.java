package io.quorate.cli.member;

import io.quorate.cli.base.Futures;
import io.quorate.client.ChangeResult;
import io.quorate.client.CheckResult;
import io.quorate.client.ClusterChanges;
import io.quorate.client.ClusterChecks;
import io.quorate.client.KvClient;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A command that changes the members or voters. The leader first checks how the change would affect
 * each keyspace.
 */
abstract class CheckedMemberChangeCommand extends MemberChangeCommand {

    /**
     * One change of the cluster's membership.
     *
     * @param summary describes the change to the user
     * @param request asks the cluster to make the change
     * @param check asks the cluster only to check the change, for {@code --dry-run}
     */
    record Change(
            String summary,
            Function<ClusterChanges, CompletableFuture<ChangeResult>> request,
            Function<ClusterChecks, CompletableFuture<CheckResult>> check) {}

    @Option(
            names = "--dry-run",
            description =
                    "Only show what the change would do to each keyspace. The exit code is 1 if it"
                            + " would stop one.")
    private boolean isDryRun;

    @Option(
            names = "--force",
            description = "Make the change even if it stops a keyspace outside group 1.")
    private boolean forces;

    abstract Change change();

    @Override
    final String summary() {
        return change().summary();
    }

    @Override
    final CompletableFuture<ChangeResult> request(KvClient client) {
        return change().request().apply(forces ? client.cluster().forced() : client.cluster());
    }

    @Override
    protected final int run(KvClient client) throws IOException {
        if (!isDryRun) return super.run(client);
        rejectOptions("in a dry run", "--wait", "--force");
        CheckResult result = Futures.await(change().check().apply(client.cluster().checks()));
        String verdict =
                result.safe() ? "The change is safe." : "The leader would refuse the change.";
        return new CheckReport(result, result.safe())
                .print(this, verdict + " Nothing was changed.");
    }
}
