package io.quorate.core.state.mvcc;

import io.quorate.core.state.row.ChangeId;

/**
 * What one watch wants of a page of past changes.
 *
 * @param from the first change that it has neither got nor skipped
 */
public record FeedReader(WatchSelector filter, ChangeId from) {}
