package io.quorate.cli.keyspace;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.QuorumFormatter;
import io.quorate.client.KvClient;
import io.quorate.client.RepairResult;

import picocli.CommandLine.Command;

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
final class KeyspaceRepairCommand extends NamedKeyspaceCommand {

    @Override
    protected int run(KvClient client) throws IOException {
        RepairResult result = client.keyspaces().repair(name);
        print(name + ": " + words(result), json -> fields(json, result));
        return result.agree() ? ExitCode.DONE : ExitCode.UNREACHABLE;
    }

    private static String words(RepairResult result) {
        if (result.agree())
            return "the replicas agree (" + QuorumFormatter.all(result.replicas()) + ")";
        return "the replicas do not agree yet"
                + QuorumFormatter.clause("behind", result.behind())
                + QuorumFormatter.clause("no answer from", result.silent());
    }

    private static void fields(Json json, RepairResult result) {
        json.field("agree", result.agree())
                .field("replicas", result.replicas())
                .field("behind", result.behind())
                .field("silent", result.silent());
    }
}
