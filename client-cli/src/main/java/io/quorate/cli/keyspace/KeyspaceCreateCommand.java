package io.quorate.cli.keyspace;

import io.quorate.cli.base.RingOptions;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

@Command(
        name = "create",
        description = "Creates a keyspace.",
        footer = {
            "",
            "Examples:",
            "  kvctl keyspace create orders --max-keys 100000",
            "  kvctl keyspace create events --group new",
            "  kvctl keyspace create carts --replication quorum --copies 3 --r 2 --w 2",
            "  kvctl keyspace create carts --replication quorum --replicas n1,n2",
            "  kvctl keyspace create views --replication quorum --conflict counter"
        })
final class KeyspaceCreateCommand extends NamedKeyspaceCommand {

    enum Replication {
        consensus,
        quorum
    }

    @Option(
            names = "--replication",
            paramLabel = "KIND",
            description =
                    "consensus: a leader orders all writes. quorum: no leader, so both"
                            + " sides of a partition can write, but there are no transactions,"
                            + " watches or leases. Default: ${DEFAULT-VALUE}")
    private Replication replication = Replication.consensus;

    @Mixin private RingOptions ring;

    @Option(
            names = "--replicas",
            paramLabel = "ID",
            split = ",",
            description =
                    "With quorum: the members that hold the keys. Default: the cluster chooses")
    private List<String> replicas = List.of();

    @Option(
            names = "--group",
            paramLabel = "1|new",
            description =
                    "With 'new', the keyspace gets a group of its own: its own log, leader,"
                            + " revisions and leases. Default: ${DEFAULT-VALUE}")
    private String group = "1";

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "The consensus engine of the new group. Default: that of group 1")
    private String engine = "";

    @Mixin private KeyspaceOptions options;

    @Override
    protected int run(KvClient client) throws IOException {
        KeyspaceResult result = create(client.keyspaces());
        return print(
                KeyspaceFormatter.describe(result.keyspace()),
                json -> KeyspaceFormatter.fields(json, result));
    }

    private KeyspaceResult create(Keyspaces keyspaces) {
        if (replication == Replication.quorum) {
            rejectOptions("with '--replication quorum'", "--group", "--engine");
            rejectEmpty("--replicas", replicas);
            return keyspaces.createQuorum(name, options.limits(), ring.settings(), replicas);
        }
        rejectOptions(
                "without '--replication quorum'",
                "--copies",
                "--r",
                "--w",
                "--conflict",
                "--replicas");
        if (group.equals("new")) return keyspaces.createInNewGroup(name, options.limits(), engine);
        if (!group.equals("1")) throw usageError("--group must be 1 or new, not " + group);
        rejectOptions("without '--group new'", "--engine");
        return keyspaces.create(name, options.limits());
    }
}
