package io.quorate.cli.keyspace;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.client.RepairResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;

@Command(
        name = "repair",
        description =
                "Runs anti-entropy in a quorum keyspace now, and says when its replicas agree.",
        footer = {
            "",
            "They agree when each has every write that any of them had at the start. If they do",
            "not within --timeout, the exit code is 3, and they go on by themselves.",
            "",
            "Examples:",
            "  kvctl keyspace repair carts --timeout 10m"
        })
final class KeyspaceRepairCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the keyspace.")
    private String name;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        RepairResult result = client.keyspaces().repair(name);
        streams.line(wantsJson() ? json(result) : name + ": " + words(result));
        return result.agree() ? ExitCode.DONE : ExitCode.UNREACHABLE;
    }

    private static String words(RepairResult result) {
        if (result.agree())
            return "the replicas agree (" + QuorumFormatter.all(result.replicas()) + ")";
        return "the replicas do not agree yet"
                + (result.behind().isEmpty()
                        ? ""
                        : "; behind: " + QuorumFormatter.all(result.behind()))
                + (result.silent().isEmpty()
                        ? ""
                        : "; no answer from: " + QuorumFormatter.all(result.silent()));
    }

    private static String json(RepairResult result) {
        return new Json()
                .object()
                .field("agree", result.agree())
                .field("replicas", result.replicas())
                .field("behind", result.behind())
                .field("silent", result.silent())
                .end()
                .toString();
    }
}
