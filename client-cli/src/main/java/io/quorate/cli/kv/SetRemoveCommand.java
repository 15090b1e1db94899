package io.quorate.cli.kv;

import io.quorate.cli.output.Streams;
import io.quorate.client.Kv;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Update;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;

@Command(
        name = "srem",
        description = "Removes elements from a set in a quorum keyspace.",
        footer = {
            "",
            "It reads the set first. An addition that it has not found stays.",
            "",
            "Examples:",
            "  kvctl srem --keyspace carts anna milk"
        })
public final class SetRemoveCommand extends ElementsCommand {

    @Mixin private UpdateQuorumOptions quorum;

    @Override
    protected QuorumOptions quorum() {
        return quorum.options();
    }

    @Override
    protected int run(Kv store, Streams streams) throws IOException {
        return update(store, Update.Remove::new, "removed", streams);
    }
}
