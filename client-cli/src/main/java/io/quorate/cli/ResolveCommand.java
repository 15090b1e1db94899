package io.quorate.cli;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.Kv;
import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;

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
final class ResolveCommand extends KvCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            description = "The merged value. '-' reads it from standard input.")
    private String value;

    @Mixin private ReadQuorum readQuorum;

    @Mixin private WriteQuorum writeQuorum;

    @Mixin private SeenOption seen;

    @Override
    QuorumOptions quorum() {
        return readQuorum.over(writeQuorum.options());
    }

    @Override
    int run(Kv store, Streams streams) throws IOException {
        if (seen.context().isPresent()) refuse("with --seen", "--r", "--repair");
        Bytes merged = PutCommand.value(value, streams);
        KeyContext replaced = seen.context().orElseGet(() -> store.siblings(bytes(key)).context());
        Header stored = store.put(bytes(key), merged, replaced).header();
        String json = new Json().object().header(stored).end().toString();
        streams.line(wantsJson() ? json : "stored" + Receipt.ofWrite(stored));
        return ExitCode.DONE;
    }
}
