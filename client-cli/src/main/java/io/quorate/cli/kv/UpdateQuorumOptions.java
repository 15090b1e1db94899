package io.quorate.cli.kv;

import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.Optional;

/** The quorum options of a read-modify-write, such as {@code incr}, in a Dynamo-style keyspace. */
final class UpdateQuorumOptions {

    @Option(
            names = "--r",
            paramLabel = "R",
            description =
                    "In a quorum keyspace: how many replicas are read first."
                            + " Default: its own R, or --w")
    private Optional<Integer> r;

    @Mixin private WriteQuorumOptions writeQuorum;

    QuorumOptions options() {
        QuorumOptions write = writeQuorum.options();
        if (r.isPresent()) return write.withR(r.get());
        return write.w().isPresent() ? write.withR(write.w().getAsInt()) : write;
    }
}
