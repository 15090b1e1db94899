package io.quorate.replica.history;

import io.quorate.core.state.mvcc.PurgePage;

import java.util.Optional;

/**
 * A page of compacted history rows that was read in order to delete them.
 *
 * @param installs as in {@link PurgePageRequest}
 * @param page empty if the store was closed before
 */
public record PurgePageResult(long installs, Optional<PurgePage> page) {}
