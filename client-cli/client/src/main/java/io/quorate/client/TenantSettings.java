package io.quorate.client;

import java.util.OptionalInt;

/**
 * The settings that only a keyspace with a group of its own has.
 *
 * @param copies how many members hold the group, from 1 to 7; empty: all members
 * @param engine the consensus engine, such as {@code raft}; empty: that of group 1
 * @param historyBytesMax from this size of the history on, puts fail with {@code KEYSPACE_FULL}
 *     until a compaction makes room; 0: no limit
 */
public record TenantSettings(OptionalInt copies, String engine, long historyBytesMax) {

    /** On all members, with the engine of group 1, and without a limit on history. */
    public static final TenantSettings DEFAULT = new TenantSettings(OptionalInt.empty(), "", 0);

    /** Refuses a limit below 0. */
    public TenantSettings {
        KeyspaceLimits.check(historyBytesMax);
    }

    /** A copy for a group on this many members. */
    public TenantSettings withCopies(int number) {
        return new TenantSettings(OptionalInt.of(number), engine, historyBytesMax);
    }

    /** A copy with another consensus engine. */
    public TenantSettings withEngine(String name) {
        return new TenantSettings(copies, name, historyBytesMax);
    }

    /** A copy with a limit on the bytes of history. */
    public TenantSettings withHistoryBytesMax(long bytes) {
        return new TenantSettings(copies, engine, bytes);
    }
}
