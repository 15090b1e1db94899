package io.quorate.replica.history;

import io.quorate.core.state.mvcc.PurgePage;

import java.util.Optional;

/**
 * A page of compacted history rows that was read in order to delete them.
 *
 * @param installs the snapshot install count from the {@link PurgePageRequest}, to detect a page
 *     from a state that was replaced since
 * @param page empty if the store was closed before the page could be read
 */
public record PurgePageResult(long installs, Optional<PurgePage> page) {}
