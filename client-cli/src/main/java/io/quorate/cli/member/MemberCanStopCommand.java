package io.quorate.cli.member;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Poller;
import io.quorate.cli.base.Subcommand;
import io.quorate.client.CheckResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Command(
        name = "can-stop",
        description = "Tells whether every keyspace would go on without some members.",
        footer = {
            "",
            "The exit code is 0 if they can stop now, and 1 if not. A group needs enough other",
            "voters for an election, and those must have caught up. A quorum keyspace needs enough",
            "other replicas for its R and W. The member that answers asks the others, so one",
            "address is enough. '*' stands for all keyspaces of group 1.",
            "",
            "Examples:",
            "  kvctl member can-stop n2",
            "  kvctl member can-stop n2 --wait --timeout 10m --except cache"
        })
final class MemberCanStopCommand extends Subcommand {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME",
            description = "The id of a member. Several would stop together.")
    private List<String> names;

    @Option(names = "--wait", description = "Ask again until they can stop, or --timeout ends.")
    private boolean waits;

    @Option(
            names = "--except",
            paramLabel = "KEYSPACE",
            description =
                    "A keyspace outside group 1 that may pause, such as one with a single copy."
                            + " Can be repeated.")
    private List<String> excepted = List.of();

    @Override
    protected int run(KvClient client) throws IOException {
        long deadline = System.nanoTime() + globals().timeout().toNanos();
        CheckResult result =
                Poller.untilDeadline(POLL_NANOS, deadline - POLL_NANOS)
                        .interruptedWith(this)
                        .await(() -> check(client), answer -> !waits || isSafe(answer));
        String verdict = isSafe(result) ? " can stop." : " cannot stop now.";
        return new CheckReport(result, isSafe(result))
                .print(this, String.join(", ", names) + verdict);
    }

    private CheckResult check(KvClient client) {
        return Futures.await(client.cluster().checks().stop(names));
    }

    private boolean isSafe(CheckResult result) {
        return result.impacts().stream()
                .filter(impact -> !impact.safe())
                .map(CheckResult.Impact::keyspace)
                .allMatch(keyspace -> !keyspace.isEmpty() && excepted.contains(keyspace));
    }
}
