package io.quorate.cli.base;

import io.quorate.client.KvClient;
import io.quorate.client.Partitioning;

import java.util.Optional;
import java.util.Set;

/** A subcommand that acts on the {@code --keyspace} keyspace, or on the group that hosts it. */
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

    /** A client for the group of {@code --keyspace}, if given. Fails if the keyspace is unknown. */
    public final KvClient inGroup(KvClient client) {
        return namesKeyspace() ? client.inGroup(client.groups().of(globals().keyspace())) : client;
    }
}
