package io.quorate.adapter.metrics;

import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Usage;

import java.util.Optional;

/**
 * A consensus keyspace that has an owner, a quota, or a tenant's calls at this node.
 *
 * @param held its size and limits, if this node holds its keys
 * @param historyBytes the history that counts toward its limit; 0 without a limit or its keys
 */
public record KeyspaceSample(
        String name, Optional<Keyspace> held, long historyBytes, Optional<LoadStats> calls) {

    Usage usage() {
        return held.orElseThrow().usage();
    }

    KeyspaceLimits limits() {
        return held.orElseThrow().limits();
    }
}
