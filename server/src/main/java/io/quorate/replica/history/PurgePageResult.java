package io.quorate.replica.history;

import io.quorate.core.state.mvcc.PurgePage;

import java.util.Optional;

/**
 * The result of reading a page.
 *
 * @param installs as in {@link PurgePageRequest}
 * @param page empty if the store was closed before
 */
public record PurgePageResult(long installs, Optional<PurgePage> page) {}
