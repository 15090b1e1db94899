package io.quorate.cli.keyspace;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KvClient;
import io.quorate.client.RingAlteration;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

@Command(
        name = "alter",
        description = "Changes limits of a keyspace, or its copies, R and W. The rest stays.",
        footer = {
            "",
            "A quorum keyspace changes in steps while it serves, and needs all its replicas for",
            "that. An R or W that is a majority stays a majority. --timeout limits each request,",
            "not the wait.",
            "",
            "Examples:",
            "  kvctl keyspace alter orders --max-bytes 0     no limit on bytes",
            "  kvctl keyspace alter carts --copies 5 --wait",
            "  kvctl keyspace alter carts --replicas n1,n2,n4"
        })
final class KeyspaceAlterCommand extends NamedKeyspaceCommand {

    @Mixin private KeyspaceOptions options;

    @Option(
            names = "--copies",
            paramLabel = "N",
            description = "In a quorum keyspace: how many members hold the keys, 1 to 5.")
    private Optional<Integer> copies;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "In a quorum keyspace: how many replicas answer a read.")
    private Optional<Integer> r;

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "In a quorum keyspace: how many replicas store a write.")
    private Optional<Integer> w;

    @Option(
            names = "--replicas",
            paramLabel = "ID",
            split = ",",
            description = "In a quorum keyspace: the members that hold the keys.")
    private List<String> replicas = List.of();

    @Option(
            names = "--wait",
            description = "Return only when a quorum keyspace has finished its change.")
    private boolean waits;

    @Override
    protected int run(KvClient client) throws IOException {
        rejectEmpty("--replicas", replicas);
        var ring = new RingAlteration(number(copies), number(r), number(w), replicas);
        if (ring.equals(RingAlteration.NONE))
            rejectOptions("without --copies, --r, --w or --replicas", "--wait");
        else rejectOptions("with --copies, --r, --w or --replicas", "--max-history-bytes");
        Optional<Long> history = options.historyBytesMax();
        if (history.isPresent())
            return KeyspaceFormatter.print(
                    this, client.keyspaces().alterTenant(name, options.limits(), history.get()));
        KeyspaceResult result = client.keyspaces().alter(name, options.limits(), ring);
        if (waits) result = new AlterationWait(this, client).until(result);
        KeyspaceFormatter.print(this, result);
        return waits && AlterationWait.isUnderWay(result.keyspace())
                ? Interruption.EXIT_CODE
                : ExitCode.DONE;
    }
}
