package io.quorate.cli.kv;

import io.quorate.client.Fence;
import io.quorate.client.KvClient;

import picocli.CommandLine.Option;

import java.util.Optional;

/** A subcommand that writes keys, guarded by a fencing token if one is given. */
public abstract class WriteCommand extends KvCommand {

    @Option(
            names = "--fence",
            paramLabel = "TOKEN",
            description =
                    "Write only while the lock of this fence is held. 'kvctl lock' and 'kvctl"
                            + " elect' give out fences.")
    private Optional<String> fence;

    /** The client, with the fencing token attached to all its writes if one is given. */
    @Override
    final KvClient configure(KvClient client) {
        if (fence.isEmpty()) return client;
        return orUsageError(
                () -> client.with(client.options().withFence(Fence.parse(fence.get()))));
    }
}
