package io.quorate.client;

import java.util.Optional;

/**
 * A keyspace, and how far its load is.
 *
 * @param loading empty unless the keyspace is loading
 */
public record LoadState(Header header, Keyspace keyspace, Optional<Progress> loading)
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
