package io.quorate.cli.base;

import io.quorate.client.KvClient;

import picocli.CommandLine.Option;

import java.util.Optional;

/**
 * The {@code --partition-key} option, for commands that act on a single consensus group. In a
 * partitioned keyspace, it selects the partition that holds the given key.
 */
public final class PartitionKeyOption {

    @Option(
            names = "--partition-key",
            paramLabel = "KEY",
            description = "In a partitioned keyspace: use the partition that holds KEY.")
    private Optional<String> key = Optional.empty();

    public KvClient of(KvClient client) {
        return key.map(Subcommand::bytes).map(client::partitionOf).orElse(client);
    }
}
