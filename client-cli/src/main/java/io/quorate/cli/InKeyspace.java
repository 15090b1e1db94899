package io.quorate.cli;

import java.util.Set;

/** A subcommand that works in the keyspace that {@code --keyspace} names, or in its group. */
abstract class InKeyspace extends Subcommand {

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests(SharedOption.KEYSPACE);
    }
}
