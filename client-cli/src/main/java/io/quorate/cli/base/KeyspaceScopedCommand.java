package io.quorate.cli.base;

import io.quorate.client.KvClient;
import io.quorate.client.Partitioning;

import java.util.Optional;
import java.util.Set;

/**
 * A subcommand that acts on the keyspace named by {@code --keyspace}, or on the consensus group
 * that hosts that keyspace.
 */
public abstract class KeyspaceScopedCommand extends Subcommand {

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests(SharedOption.KEYSPACE);
    }

    /**
     * Whether {@code --keyspace} is on the command line. False if the keyspace comes only from an
     * environment variable or from kvctl's contexts file.
     */
    public final boolean namesKeyspace() {
        return isGiven("--keyspace");
    }

    /** The partitions of the command's keyspace; empty if it has none. */
    public final Optional<Partitioning> partitions(KvClient client) {
        String keyspace = globals().keyspace();
        return keyspace.isEmpty() ? Optional.empty() : client.keyspaces().partitioning(keyspace);
    }

    /**
     * A client for the consensus group that hosts the keyspace named by {@code --keyspace}. Fails
     * if that keyspace is unknown. Returns the given client unchanged if the option is not on the
     * command line.
     */
    public final KvClient inGroup(KvClient client) {
        return namesKeyspace() ? client.inGroup(client.groups().of(globals().keyspace())) : client;
    }
}
