package io.quorate.cli;

import io.quorate.cli.base.DistributionPrograms;
import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.output.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code playground.sh}, which comes with the distribution. */
@Command(
        name = "playground",
        customSynopsis = {
            "kvctl playground [--detach | --status | --stop] [--fresh] [--tls] [--port P]",
            "       kvctl playground --end N | --start N | --pause N | --resume N [--port P]",
            "       kvctl playground --isolate N | --cut N M | --heal [--port P]"
        },
        description = "Starts three nodes on this machine, to try Quorate out. Ctrl-C stops them.",
        footer = {
            "",
            "Examples:",
            "  kvctl playground",
            "  kvctl playground --demo             add sample keys, and a light load",
            "  kvctl playground --detach           leave the nodes running in the background",
            "  kvctl playground --stop             stop them",
            "  kvctl playground --fresh            begin with empty data",
            "  kvctl playground --tls              use mutual TLS, and show how to connect",
            "  kvctl playground --pause 3          freeze node 3 until --resume 3",
            "  kvctl playground --relay            network partitions: --isolate, --cut, --heal",
            "  kvctl playground --nodes 6          start six nodes, to try placed groups",
            "  kvctl playground --port 8100        clients connect to ports 8101 to 8103"
        })
final class PlaygroundCommand extends KvctlCommand {

    /**
     * How long playground.sh may take to exit after Ctrl-C. The script itself waits 15 seconds for
     * the nodes to stop before it kills them.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    @Unmatched private List<String> arguments;

    @Override
    public Integer call() throws IOException {
        Path script = DistributionPrograms.path("playground.sh");
        if (!Files.isExecutable(script)) {
            printNote(script + " does not exist. In a source tree, run deploy/playground.sh.");
            return ExitCode.NOT_FOUND_OR_REFUSED;
        }
        var command = new ArrayList<>(List.of(script.toString()));
        if (arguments != null) command.addAll(arguments);
        Process process = new ProcessBuilder(command).inheritIO().start();
        // Pass the signal on: Ctrl-C reaches the script anyway, but SIGTERM reaches only kvctl.
        interruption().onInterrupt(process::destroy, STOP_TIMEOUT);
        return process.onExit().join().exitValue();
    }
}
