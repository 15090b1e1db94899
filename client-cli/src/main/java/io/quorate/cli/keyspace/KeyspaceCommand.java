package io.quorate.cli.keyspace;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceResult;
import io.quorate.client.KeyspaceState;
import io.quorate.client.KvClient;
import io.quorate.client.Ring;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

@Command(
        name = "keyspace",
        description = "Manages keyspaces, which have their own keys and limits.",
        subcommands = {
            KeyspaceCreateCommand.class,
            KeyspaceCommand.ListAll.class,
            KeyspaceCommand.Describe.class,
            KeyspaceAlterCommand.class,
            KeyspaceRebalanceCommand.class,
            KeyspaceRepairCommand.class,
            KeyspaceRecoverCommand.class,
            KeyspaceSaveCommand.class,
            KeyspaceRestoreCommand.class,
            KeyspaceCommand.Delete.class
        },
        footer = {
            "",
            "A name has 1 to 64 of the characters a-z, 0-9, '.', '_' and '-'. It begins with a",
            "letter or a digit. Other commands use a keyspace with --keyspace NAME or",
            "KVCTL_KEYSPACE.",
            "",
            "Examples:",
            "  kvctl keyspace create orders --max-keys 100000 --max-bytes 1000000000",
            "  kvctl --keyspace orders put 17 shipped",
            "  kvctl keyspace describe orders",
            "  kvctl keyspace delete orders"
        })
public final class KeyspaceCommand extends CommandGroup {

    @Command(
            name = "list",
            description = "Prints the names of all keyspaces, one a line.",
            footer = {"", "Examples:", "  kvctl keyspace list"})
    static final class ListAll extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            for (Keyspace keyspace : client.keyspaces().list().keyspaces()) {
                print(keyspace.name(), json -> KeyspaceFormatter.fields(json, keyspace));
            }
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "describe",
            description = "Shows what a keyspace holds, and its limits.",
            footer = {
                "",
                "For a partitioned keyspace it also counts each partition's writes for a second.",
                "",
                "Examples:",
                "  kvctl keyspace describe orders"
            })
    static final class Describe extends NamedKeyspaceCommand {

        private static final Duration SAMPLE = Duration.ofSeconds(1);

        private int describePartitions(KvClient client, KeyspaceState before) throws IOException {
            long begunNanos = System.nanoTime();
            LockSupport.parkNanos(SAMPLE.toNanos());
            KeyspaceState after = client.keyspaces().state(name);
            if (after.keyspace().id() != before.keyspace().id()) return run(client);
            var report =
                    PartitionReport.of(
                            before.partitions().orElseThrow(),
                            after.partitions().orElseThrow(),
                            Duration.ofNanos(System.nanoTime() - begunNanos));
            print(
                    KeyspaceFormatter.describe(after),
                    json -> {
                        KeyspaceFormatter.fields(json, after);
                        report.fields(json);
                    });
            if (!wantsJson()) report.table().print(streams());
            streams().flush();
            report.warnings().forEach(this::printNote);
            return ExitCode.DONE;
        }

        @Override
        protected int run(KvClient client) throws IOException {
            KeyspaceState state = client.keyspaces().state(name);
            if (state.partitions().isPresent()) return describePartitions(client, state);
            if (state.keyspace().ring().isEmpty()) return KeyspaceFormatter.print(this, state);
            var result = new KeyspaceResult(state.header(), state.keyspace());
            KeyspaceFormatter.print(this, result);
            Optional<Ring> ring = result.keyspace().ring().filter(it -> !it.awaited().isEmpty());
            if (ring.isEmpty() || wantsJson()) return ExitCode.DONE;
            String advice =
                    ring.get().target().isPresent() && ring.get().leaving().isEmpty()
                            ? "replace them, or alter the keyspace to do without them."
                            : "see 'kvctl keyspace recover " + name + "'.";
            streams().line("Start the nodes that it waits for. If they are lost, " + advice);
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a keyspace with all its keys.",
            footer = {"", "Examples:", "  kvctl keyspace delete orders"})
    static final class Delete extends NamedKeyspaceCommand {

        @Option(
                names = "--if-group",
                paramLabel = "N",
                description =
                        "Refuse unless the keyspace is in this group. A restored one has another.")
        private Optional<Integer> group = Optional.empty();

        private boolean isInAnotherGroup(KvClient client) {
            return group.isPresent()
                    && client.keyspaces().list().keyspaces().stream()
                            .anyMatch(keyspace ->
                                    keyspace.name().equals(name)
                                            && keyspace.group() != group.get());
        }

        @Override
        protected int run(KvClient client) throws IOException {
            if (isInAnotherGroup(client))
                return refuseUnchanged(
                        "OTHER_GROUP", name + " is not in group " + group.orElseThrow());
            KeyspaceResult result = client.keyspaces().delete(name);
            long keys = result.keyspace().keys();
            String text =
                    switch (result.keyspace().condition()) {
                        case KNOWN -> "deleted, with " + (keys == 1 ? "1 key" : keys + " keys");
                        case UNKNOWN -> "deleted, with an unknown number of keys";
                        case LOST -> "deleted, with an unknown number of keys, since data was lost";
                    };
            return print(text, json -> KeyspaceFormatter.fields(json, result));
        }
    }
}
