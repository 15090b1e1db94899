package io.quorate.cli.keyspace;

import io.quorate.cli.group.GroupCommand;
import io.quorate.client.KeyspaceState;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.QuorumSettings;
import io.quorate.client.TenantSettings;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

@Command(
        name = "create",
        description = "Creates a keyspace.",
        footer = {
            "",
            "Examples:",
            "  kvctl keyspace create orders --max-keys 100000",
            "  kvctl keyspace create events --group new",
            "  kvctl keyspace create logs --copies 3",
            "  kvctl keyspace create users --partitions 32 --partition-depth 2",
            "  kvctl keyspace create shop --group new --max-bytes 8GiB --owner shop",
            "  kvctl keyspace create carts --replication quorum --copies 3 --r 2 --w 2",
            "  kvctl keyspace create carts --replication quorum --replicas n1,n2",
            "  kvctl keyspace create views --replication quorum --conflict counter"
        })
final class KeyspaceCreateCommand extends NamedKeyspaceCommand {

    enum Replication {
        consensus,
        quorum
    }

    enum Conflict {
        siblings,
        lww,
        counter,
        set
    }

    @Option(
            names = "--replication",
            paramLabel = "KIND",
            description =
                    "consensus: a leader orders all writes. quorum: no leader, so both"
                            + " sides of a network partition can write, but there are no"
                            + " transactions, watches or leases. Default: ${DEFAULT-VALUE}")
    private Replication replication = Replication.consensus;

    @Option(
            names = "--copies",
            paramLabel = "N",
            description =
                    "How many members hold the keys. With consensus: 1 to 7, in a group of the"
                            + " keyspace's own, and by default all members. With quorum: 1 to 5,"
                            + " and by default 3, or all if they are fewer.")
    private Optional<Integer> copies;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "With quorum: how many replicas answer a read. Default: a majority")
    private Optional<Integer> r;

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "With quorum: how many replicas store a write. Default: a majority")
    private Optional<Integer> w;

    @Option(
            names = "--conflict",
            paramLabel = "RULE",
            description =
                    "With quorum: what becomes of writes that did not know of each"
                            + " other. siblings: all values stay. lww: the last writer wins, and"
                            + " the others are lost. counter: increments add up. set: additions"
                            + " and removals merge. Default: ${DEFAULT-VALUE}")
    private Conflict conflict = Conflict.siblings;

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
                            + " revisions and leases. Default: 1, or new with --copies")
    private Optional<String> group;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description =
                    "Spread the keys over N groups, by a hash: 2 to 128, and about four for each"
                            + " future member. Each has 3 copies by default.")
    private Optional<Integer> partitions;

    @Option(
            names = "--partition-depth",
            paramLabel = "D",
            description =
                    "Keys that are equal up to their D-th '/' share a partition, and so have"
                            + " transactions, leases and locks. Default: the whole key counts")
    private int depth;

    @Mixin private TenantOptions tenant;
    @Mixin private KeyspaceOptions options;

    @Override
    protected int run(KvClient client) throws IOException {
        if (tenant.hasOwner() && replication == Replication.quorum)
            throw usageError("a quorum keyspace cannot have an owner");
        if (partitions.isPresent()) rejectOptions("with --partitions", "--owner");
        Optional<String> home =
                tenant.homeOfOwner(client).filter(existing -> !existing.equals(name));
        if (home.isPresent())
            return refuseUnchanged("INVALID", tenant.whyOwnerStays(home.get(), name));
        KeyspaceState made = create(client.keyspaces());
        setOwner(client);
        return KeyspaceFormatter.print(this, made);
    }

    /**
     * Sets the new keyspace's owner. Deletes the keyspace if the cluster rejects that request as
     * invalid or unsupported.
     */
    private void setOwner(KvClient client) {
        try {
            tenant.setOwner(client, name);
        } catch (KvException why) {
            if (why.reason() == Reason.INVALID || why.reason() == Reason.UNSUPPORTED)
                client.keyspaces().delete(name);
            else printNote("the keyspace exists, but " + tenant.ownerAdvice(name) + ".");
            throw why;
        }
    }

    private KeyspaceState create(Keyspaces keyspaces) {
        if (partitions.isEmpty()) rejectOptions("without --partitions", "--partition-depth");
        if (replication == Replication.quorum) {
            rejectOptions(
                    "with '--replication quorum'",
                    "--partitions",
                    "--group",
                    "--engine",
                    "--max-history-bytes");
            rejectEmpty("--replicas", replicas);
            return KeyspaceFormatter.state(
                    keyspaces.createQuorum(name, options.limits(), ringSettings(), replicas));
        }
        String home = group.orElse(copies.isPresent() ? "new" : "1");
        rejectOptions("without '--replication quorum'", "--r", "--w", "--conflict", "--replicas");
        copies.ifPresent(number -> checkRange("--copies", number, 1, GroupCommand.COPIES_MAX));
        TenantSettings settings = tenant.settings(copies, options.historyBytesMax().orElse(0L));
        if (partitions.isPresent()) {
            if (!home.equals("new")) rejectOptions("with --partitions", "--group");
            return keyspaces.createPartitioned(
                    name, options.limits(), partitions.get(), depth, settings);
        }
        if (home.equals("new")) return keyspaces.createTenant(name, options.limits(), settings);
        if (!home.equals("1")) throw usageError("--group must be 1 or new, not " + home);
        rejectOptions("in group 1, which is on all members", "--copies");
        rejectOptions("without '--group new'", "--engine", "--max-history-bytes");
        return KeyspaceFormatter.state(keyspaces.create(name, options.limits()));
    }

    private QuorumSettings ringSettings() {
        QuorumSettings.Conflict rule =
                switch (conflict) {
                    case siblings -> QuorumSettings.Conflict.SIBLINGS;
                    case lww -> QuorumSettings.Conflict.LAST_WRITER_WINS;
                    case counter -> QuorumSettings.Conflict.COUNTER;
                    case set -> QuorumSettings.Conflict.SET;
                };
        return new QuorumSettings(number(copies), number(r), number(w), rule);
    }
}
