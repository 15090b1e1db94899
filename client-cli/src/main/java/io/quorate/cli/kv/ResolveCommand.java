package io.quorate.cli.kv;

import io.quorate.cli.base.ReadQuorumOptions;
import io.quorate.cli.base.WriteQuorumOptions;
import io.quorate.cli.output.HeaderFormatter;
import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.Kv;
import io.quorate.client.PutResult;
import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

@Command(
        name = "resolve",
        description = "Replaces the values of a key in a quorum keyspace with one.",
        footer = {
            "",
            "It reads the key, and replaces all values that it finds. With --seen it replaces only",
            "those that 'kvctl get' has shown you, and a value that came later stays beside yours.",
            "",
            "Examples:",
            "  kvctl resolve --keyspace carts anna eggs,tea"
        })
public final class ResolveCommand extends KvCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            description = "The merged value. '-' reads it from standard input.")
    private String value;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Delete the value after this time: 1s to 720h.")
    private Optional<Duration> ttl;

    @Mixin private ReadQuorumOptions readQuorum;

    @Mixin private WriteQuorumOptions writeQuorum;

    @Mixin private SeenOption seen;

    @Override
    protected QuorumOptions quorum() {
        return readQuorum.over(writeQuorum.options());
    }

    @Override
    protected int run(Kv store) throws IOException {
        if (seen.context().isPresent()) rejectOptions("with --seen", "--r", "--repair");
        Bytes merged = PutCommand.value(value, streams());
        Header stored = put(store, bytes(key), merged).header();
        return print("stored" + HeaderFormatter.ofWrite(stored), json -> json.header(stored));
    }

    private PutResult put(Kv store, Bytes name, Bytes merged) {
        if (ttl.isEmpty() && seen.context().isEmpty()) return store.resolve(name, _ -> merged);
        KeyContext replaced = seen.context().orElseGet(() -> store.siblings(name).context());
        if (ttl.isEmpty()) return store.put(name, merged, replaced);
        return store.put(name, merged, replaced, ttl.get());
    }
}
