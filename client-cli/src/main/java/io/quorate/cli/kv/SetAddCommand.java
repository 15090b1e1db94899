package io.quorate.cli.kv;

import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.Streams;
import io.quorate.client.Kv;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Update;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

@Command(
        name = "sadd",
        description = "Adds elements to a set in a quorum keyspace.",
        footer = {
            "",
            "The keyspace must have been created with '--conflict set'. A set has at most 1000",
            "elements, of 1 MiB together.",
            "",
            "Examples:",
            "  kvctl sadd --keyspace carts anna milk eggs",
            "  kvctl sadd --keyspace carts --ttl 24h anna tea"
        })
public final class SetAddCommand extends ElementsCommand {

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Remove them after this time, unless they are added again: 1s to 720h.")
    private Optional<Duration> ttl;

    @Mixin private WriteQuorumOptions writeQuorum;

    @Override
    protected QuorumOptions quorum() {
        return writeQuorum.options();
    }

    @Override
    protected int run(Kv store, Streams streams) throws IOException {
        if (ttl.filter(Duration::isZero).isPresent()) throw usageError("--ttl must be 1s to 720h");
        return update(
                store,
                element -> new Update.Add(element, ttl.orElse(Duration.ZERO)),
                "added",
                streams);
    }
}
