package io.quorate.adapter.metrics;

import io.quorate.core.command.Keyspace;

import java.util.Optional;

/**
 * A consensus keyspace that has an owner, a quota, or a tenant's calls at this node.
 *
 * @param held its size and limits, if this node holds its keys
 */
public record KeyspaceSample(String name, Optional<Keyspace> held, Optional<LoadStats> calls) {}
