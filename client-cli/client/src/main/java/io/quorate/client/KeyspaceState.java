package io.quorate.client;

import java.util.Optional;

/**
 * A keyspace, the size of its history, how far its load is, and its partitions.
 *
 * @param historyBytes the bytes of history that count toward its limit; 0 without a limit
 * @param historyBytesMax see {@link TenantSettings}; 0: no limit
 * @param loading empty unless the keyspace is loading
 * @param partitions empty unless the keyspace is partitioned
 */
public record KeyspaceState(
        Header header,
        Keyspace keyspace,
        long historyBytes,
        long historyBytesMax,
        Optional<Progress> loading,
        Optional<Partitions> partitions)
        implements CallResult {

    /**
     * How far a load is.
     *
     * @param source the name of what is copied
     * @param baseRevision the source's revision at which the keys are copied
     * @param revision that of the last applied event, which may be only a part of it; else the base
     *     revision
     */
    public record Progress(String source, long baseRevision, long revision) {}
}
